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
