//! Reads from a column's name how it refers to a person. Contains no calls to PostgreSQL.

use crate::text::secret::words;

/// Roles of a person who works on a row that is about something else.
const ACTORS: &str = "reviewer assignee approver moderator editor updater modifier checker verifier resolver closer \
                      auditor inspector deleter handler";

/// Deeds that make a row the person's own.
const AUTHORSHIP: &str = "created authored written posted owned submitted uploaded sent";

/// Checks whether the name says that the person only acted on the row, as `updated_by` does.
pub fn only_acts(column: &str) -> bool {
    let words = words(column);
    let is_in = |list: &str, word: &str| list.split_whitespace().any(|one| one == word);
    let is_deed = |pair: &[String]| {
        pair[1] == "by" && !is_in(AUTHORSHIP, &pair[0]) || pair == ["assigned", "to"]
    };
    words.iter().any(|word| is_in(ACTORS, word)) || words.windows(2).any(is_deed)
}

/// Checks whether the column is named like a key to the table, as `user_id` and `targetUserId` are to `auth_users`.
pub fn refers_to(column: &str, table: &str) -> bool {
    let (column, Some(noun)) = (words(column), words(table).pop()) else {
        return false;
    };
    let [.., stem, last] = &column[..] else {
        return false;
    };
    let plurals = [format!("{stem}s"), format!("{stem}es"), stem.clone()];
    ["id", "uuid"].contains(&last.as_str())
        && (plurals.contains(&noun) || (stem.as_str(), noun.as_str()) == ("person", "people"))
}

/// As [`refers_to`], if the name has no role in it: `user_id` and `blog_post_id` pass, and `reply_to_user_id` does not.
pub fn refers_plainly_to(column: &str, table: &str) -> bool {
    match (&words(column)[..], &words(table)[..]) {
        ([role @ .., _, _], [start @ .., _]) => start.ends_with(role) && refers_to(column, table),
        _ => false,
    }
}

/// Checks whether a column of `table` has the whole name of `parent`, but for a prefix that both tables share. So `tag_id`
/// does not lead to `featured_tags`.
pub fn is_named_after(column: &str, table: &str, parent: &str) -> bool {
    let name = words(parent);
    let prefix = name.get(..(name.len() + 1).saturating_sub(words(column).len()));
    refers_plainly_to(column, parent)
        && prefix.is_some_and(|prefix| words(table).starts_with(prefix))
}
