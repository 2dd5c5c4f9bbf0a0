// Ignores the second click of a double click. It would repeat an action such as resolving a report,
// and the browser would show the refusal of the repetition.
document.addEventListener("click", (event) => {
    if (event.detail > 1 && event.target.closest("form button")) event.preventDefault();
});

// Loads the parts marked data-live anew every two seconds, and shows them if they changed.
const shown = new Map();
setInterval(async () => {
    for (const part of document.querySelectorAll("[data-live]")) {
        const answer = await fetch(part.dataset.live);
        const text = answer.ok ? await answer.text() : shown.get(part);
        // An unchanged part keeps its elements, so that a button keeps the keyboard's focus.
        if (shown.has(part) ? shown.get(part) !== text : part.innerHTML.trim() !== text.trim()) part.innerHTML = text;
        shown.set(part, text);
    }
}, 2000);
