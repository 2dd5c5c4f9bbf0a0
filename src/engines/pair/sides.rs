//! Recognizes columns that are named after one side of a pair, such as `user1_note` beside
//! `user1_id` and `user2_id`.

use crate::text::secret;
use std::collections::BTreeSet;

/// Returns true if `column` contains a word or number, other than `id`, that occurs in exactly one
/// of the names `low` and `high`.
pub fn names_a_side(column: &str, low: &str, high: &str) -> bool {
    let mut marks = &words_and_numbers(low) ^ &words_and_numbers(high);
    marks.remove("id");
    !marks.is_disjoint(&words_and_numbers(column))
}

fn words_and_numbers(name: &str) -> BTreeSet<String> {
    let letters: Vec<_> = name.chars().collect();
    let mut spaced = String::new();
    for (place, letter) in letters.iter().enumerate() {
        // Separates the A from the Id in `userAId`.
        if letter.is_uppercase()
            && letters
                .get(place + 1)
                .is_some_and(|next| next.is_lowercase())
        {
            spaced.push(' ');
        }
        spaced.push(*letter);
    }

    let numbers = name.split(|letter: char| !letter.is_ascii_digit());
    let numbers = numbers
        .filter(|number| !number.is_empty())
        .map(str::to_owned);
    numbers.chain(secret::words(&spaced)).collect()
}
