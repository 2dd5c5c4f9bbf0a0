// Renders the page's `mermaid` code blocks as diagrams. scripts/site copies Mermaid into the site.
(() => {
  const blocks = document.querySelectorAll("code.language-mermaid");
  if (blocks.length === 0) return;

  const script = document.createElement("script");
  script.src = `${path_to_root}mermaid/dist/mermaid.tiny.js`;
  script.onload = async () => {
    mermaid.initialize({ startOnLoad: false, theme: "neutral" });
    for (const [number, block] of blocks.entries()) {
      const diagram = document.createElement("div");
      // The white background keeps the lines visible in dark themes.
      diagram.style.cssText = "background: white; overflow: auto";
      diagram.innerHTML = (await mermaid.render(`diagram-${number}`, block.textContent)).svg;
      // Large diagrams shrink to the width of the page. A click switches to full size and back.
      const svg = diagram.firstElementChild;
      diagram.title = "Click to zoom";
      svg.onclick = (event) => {
        svg.style.minWidth = svg.style.minWidth ? "" : svg.style.maxWidth;
        event.target.scrollIntoView({ block: "center", inline: "center" });
      };
      block.parentElement.replaceWith(diagram);
    }
  };
  document.head.append(script);
})();
