//! Finds text that looks like a payment card number. Such a number has the prefix and length of a
//! card network, is ungrouped or grouped in a usual way, and passes the Luhn check of ISO/IEC
//! 7812-1, annex B. One in ten of all numbers passes that check, so it cannot decide alone.

use crate::text::clean;
use uuid::Uuid;

/// The recognized groupings, as digits per group: `[4, 6, 5]` is `3782 822463 10005`. Besides those
/// printed on cards, 16 digits may be written in pairs or one by one.
const LAYOUTS: [&[usize]; 12] = [
    &[4, 4, 4, 4],
    &[4, 4, 4, 4, 3],
    &[4, 4, 4, 3],
    &[4, 4, 4, 2],
    &[4, 4, 4, 1],
    &[4, 6, 5],
    &[4, 6, 4],
    &[4, 5, 6],
    &[4, 4, 5],
    &[4, 3, 3, 3],
    &[2; 8],
    &[1; 16],
];

/// Returns true if one group of digits, or several with only spaces and hyphens between them, form
/// a card number. Groups are never split, so a card number inside 20 unbroken digits does not
/// match. Neither do UUIDs, hashes, and ungrouped numbers that look like dates or timestamps.
pub fn contains_card_number(text: &str) -> bool {
    let text = without_hashes(&without_uuids(&clean::code(text)));
    let is_separator = |c: char| c.is_whitespace() || c == '-';
    text.split(|c: char| !c.is_ascii_digit() && !is_separator(c))
        .any(|run| {
            let groups: Vec<_> = run
                .split(is_separator)
                .filter(|group| !group.is_empty())
                .collect();

            let has_number = |layout: &&[usize]| {
                let fits = |groups: &&[&str]| {
                    groups
                        .iter()
                        .map(|group| group.len())
                        .eq(layout.iter().copied())
                };
                groups
                    .windows(layout.len())
                    .filter(fits)
                    .any(|groups| is_card_number(&groups.concat()))
            };

            groups.iter().any(|group| {
                is_card_number(group) && !begins_with_date(group) && !is_timestamp(group)
            }) || LAYOUTS.iter().any(has_number)
        })
}

fn is_card_number(digits: &str) -> bool {
    let start = digits.get(..4).and_then(|start| start.parse::<u16>().ok());
    let is_issued = matches!(
        (start.unwrap_or_default(), digits.len()),
        (1000..=1499 | 3400..=3499 | 3700..=3799, 15) // UATP, American Express
            | (2200..=2205 | 2221..=2720 | 5100..=5599, 16) // Mir, Mastercard
            | (3000..=3099 | 3600..=3699 | 3800..=3999, 14 | 16) // Diners Club
            | (3100..=3399 | 3500..=3599 | 8100..=8299 | 8600 | 9792 | 9860, 16 | 19) // JCB, national networks
            | (4000..=4999, 13 | 16 | 19) // Visa
            | (5000..=5099 | 5600..=6999, 16..=19) // Maestro, Discover, UnionPay
    );
    is_issued && passes_luhn(&digits.bytes().map(|digit| digit - b'0').collect::<Vec<_>>())
}

/// Returns true if the digits begin with a date: `261225` (years 2023 to 2033), or `25122026` or
/// `12252026` (2020 to 2049). An ungrouped number is then not reported as a card number. Requires
/// at least eight digits.
fn begins_with_date(digits: &str) -> bool {
    let pair = |index: usize| digits[index..index + 2].parse::<u8>().unwrap_or_default();
    matches!(
        [0, 2, 4, 6].map(pair),
        [23..=33, 1..=12, 1..=31, _]
            | [1..=31, 1..=12, 20, 20..=49]
            | [1..=12, 1..=31, 20, 20..=49]
    )
}

/// Returns true for a 15-digit timestamp (`YYMMDDHH24MISSMS`) of 2034 or 2037, which would be
/// mistaken for American Express. Exempting other lengths would hide published test card numbers.
fn is_timestamp(digits: &str) -> bool {
    let pair = |index: usize| digits[index..index + 2].parse::<u8>().unwrap_or_default();
    digits.len() == 15
        && matches!(
            [0, 2, 4, 6, 8, 10].map(pair),
            [34 | 37, 1..=12, 1..=31, 0..=23, 0..=59, 0..=59]
        )
}

/// Replaces each hexadecimal hash with `h`, so that digits in it are not mistaken for a card
/// number.
fn without_hashes(text: &str) -> String {
    let ends_word = |c: char| !c.is_ascii_alphanumeric();
    let mut kept = String::with_capacity(text.len());
    for piece in text.split_inclusive(ends_word) {
        let word = piece.trim_end_matches(ends_word);
        let digits = word.trim_start_matches("0x");
        // Words of 17 to 23 characters do not count as hashes, so that the card number in
        // `cc4111111111111111` is still found.
        let is_hash = matches!(digits.len(), 16 | 24..)
            && digits.bytes().all(|byte| byte.is_ascii_hexdigit())
            && word.contains(char::is_alphabetic);
        kept.extend([if is_hash { "h" } else { word }, &piece[word.len()..]]);
    }
    kept
}

/// Doubles every second digit, beginning with the last but one. The number passes if the sum of all
/// resulting digits is a multiple of ten.
fn passes_luhn(digits: &[u8]) -> bool {
    let sum: u32 = digits
        .iter()
        .rev()
        .enumerate()
        .map(|(index, digit)| match index % 2 {
            0 => u32::from(*digit),
            _ => u32::from(digit * 2 / 10 + digit * 2 % 10),
        })
        .sum();
    sum.is_multiple_of(10)
}

/// Replaces each UUID with `u`, because some UUIDs have digit groups that look like a card number.
fn without_uuids(text: &str) -> String {
    let mut kept = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(next) = rest.chars().next() {
        match rest.get(..36) {
            Some(start) if Uuid::try_parse(start).is_ok() => {
                kept.push('u');
                rest = &rest[36..];
            }
            _ => {
                kept.push(next);
                rest = &rest[next.len_utf8()..];
            }
        }
    }
    kept
}

#[cfg(test)]
mod numbers {
    use super::*;
    use proptest::prelude::*;

    /// Appends the Luhn check digit.
    fn completed(mut digits: Vec<u8>) -> String {
        digits.push(0);
        while !passes_luhn(&digits) {
            *digits.last_mut().expect("the check digit") += 1;
        }
        digits.iter().map(|digit| (b'0' + digit) as char).collect()
    }

    fn digits(length: std::ops::RangeInclusive<usize>) -> impl Strategy<Value = Vec<u8>> {
        proptest::collection::vec(0..10u8, length)
    }

    /// Returns the digits of a Visa card, without the check digit.
    fn visa() -> impl Strategy<Value = Vec<u8>> {
        digits(14..=14).prop_map(|rest| [vec![4], rest].concat())
    }

    #[test]
    fn the_test_numbers_of_the_card_schemes_are_found() {
        for number in [
            "4111111111111111",
            "4222222222222",
            "5555 5555 5555 4444",
            "3782-822463-10005",
            "6011 0009 9013 9424",
            "6304000000000000000",
            "４１１１ １１１１ １１１１ １１１１",
        ] {
            assert!(contains_card_number(number), "{number}");
        }
    }

    #[test]
    fn what_else_has_many_digits_is_left_alone() {
        for text in [
            "",
            "4242",
            "4111111111111112",
            "pm_1N3T00LkdIwHu7ixt44h1F8k",
            "2026-11-25 20:07:05.123456+00",
            "+1 415 555 0100",
            // The next two pass the Luhn check, but no Visa card has 12 or 20 digits.
            "411111111117",
            "41111111111111111115",
            // A UUID is not reported, even if its last 16 digits are those of a card number.
            "e29b41d4-a716-4466-4111-111111111111",
            "pledge:018f4111-1111-7111-8111-111111111111:2026-01-31",
        ] {
            assert!(!contains_card_number(text), "{text}");
        }
    }

    proptest! {
        #[test]
        fn a_number_is_found_as_cards_group_it_and_whatever_stands_around(
            digits in visa(), separator in "[ -]{0,3}", before in "[a-z:\"(]{1,3}", after in "[a-z:\")]{1,3}"
        ) {
            let number = completed(digits);
            let groups = [0, 4, 8, 12].map(|index| &number[index..index + 4]);
            let written = format!("{before}{}{after}", groups.join(&separator));
            prop_assert!(contains_card_number(&written), "{}", written);
        }

        #[test]
        fn one_wrong_digit_is_no_number(digits in visa(), index in any::<prop::sample::Index>(), by in 1..10u8) {
            let mut number = completed(digits).into_bytes();
            let index = index.index(number.len());
            number[index] = b'0' + (number[index] - b'0' + by) % 10;
            prop_assert!(!contains_card_number(&String::from_utf8_lossy(&number)));
        }

        #[test]
        fn two_neighbours_exchanged_are_no_number_unless_they_are_0_and_9(
            digits in visa(), index in any::<prop::sample::Index>()
        ) {
            let mut number = completed(digits).into_bytes();
            let index = 1 + index.index(number.len() - 2);
            let a = number[index];
            let b = number[index + 1];
            number.swap(index, index + 1);
            let same = a == b || (a.min(b), a.max(b)) == (b'0', b'9');
            prop_assert_eq!(contains_card_number(&String::from_utf8_lossy(&number)), same);
        }

        #[test]
        fn fewer_than_13_digits_and_more_than_19_are_no_number(short in digits(1..=11), long in digits(19..=40)) {
            prop_assert!(!contains_card_number(&completed(short)));
            prop_assert!(!contains_card_number(&completed(long)));
        }

        #[test]
        fn a_uuid_is_no_number(id in any::<u128>()) {
            let id = format!("{id:032}");
            let id = &id[id.len() - 32..];
            let uuid = format!("{}-{}-{}-{}-{}", &id[..8], &id[8..12], &id[12..16], &id[16..20], &id[20..]);
            prop_assert!(!contains_card_number(&uuid));
        }

        #[test]
        fn any_text_is_judged(text in any::<String>()) {
            contains_card_number(&text);
        }
    }
}
