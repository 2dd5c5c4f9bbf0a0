//! Recognizes a table in the way that applications write its name: as a model in the type column of
//! a polymorphic association, such as `BlogPost`, or in the singular, as in `blog_post_id`.

use super::words::{IRREGULAR_PLURALS, PLURAL_ENDINGS};
use std::collections::BTreeSet;

/// Checks whether `value` is the name of `table` in any case, in the singular or the plural, and
/// with any separators. `ShopOrder`, `SHOP_ORDER` and `Shop::Order` all spell `shop_orders`.
pub fn spells_table(value: &str, table: &str) -> bool {
    let value = letters_of(value);
    let table = letters_of(table);
    !value.is_empty()
        && (value == table || is_plural_of(&table, &value) || is_plural_of(&value, &table))
}

/// Returns the name of `table` in lower case without separators, and in the other grammatical
/// number. There can be several candidates: `parties` comes from `party`, but `rookies` from
/// `rookie`.
pub fn spellings(table: &str) -> BTreeSet<String> {
    let name = letters_of(table);
    let is_plural = name.ends_with('s') && !name.ends_with("ss") && !name.ends_with("us");

    let mut spellings = BTreeSet::from([name.clone()]);
    for (one, many) in IRREGULAR_PLURALS.iter().chain(&PLURAL_ENDINGS) {
        spellings.extend(name.strip_suffix(many).map(|stem| format!("{stem}{one}")));
        if !is_plural {
            spellings.extend(name.strip_suffix(one).map(|stem| format!("{stem}{many}")));
        }
    }
    spellings
}

fn letters_of(name: &str) -> String {
    let letters = name.chars().filter(|letter| letter.is_alphanumeric());
    letters.flat_map(char::to_lowercase).collect()
}

fn is_plural_of(plural: &str, singular: &str) -> bool {
    IRREGULAR_PLURALS
        .iter()
        .chain(&PLURAL_ENDINGS)
        .any(|(one, many)| {
            let stem = singular.strip_suffix(one);
            stem.is_some() && stem == plural.strip_suffix(many)
        })
}

#[cfg(test)]
mod tests {
    use super::spells_table;

    #[test]
    fn a_table_is_spelled_in_any_case_and_number() {
        for (value, table) in [
            ("User", "users"),
            ("USERS", "users"),
            ("users", "User"),
            ("Shop::Order", "shop_orders"),
            ("Category", "categories"),
            ("Rookie", "rookies"),
            ("Status", "statuses"),
            ("SalesPerson", "sales_people"),
        ] {
            assert!(spells_table(value, table), "{value} spells {table}");
        }
    }

    #[test]
    fn a_name_with_another_word_spells_no_table() {
        for (value, table) in [
            ("AdminUser", "users"),
            ("User", "admin_users"),
            ("Not", "notes"),
            ("", "s"),
        ] {
            assert!(!spells_table(value, table), "{value} and {table} differ");
        }
    }
}
