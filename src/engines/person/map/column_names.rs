//! Guesses from a column's name whether and how it references a person. Contains no calls to
//! PostgreSQL.

use crate::text::secret::words;
use crate::text::table_name::spells_table;
use crate::text::words::{
    ACTORS, AUTHORSHIP, COPIED, ID_WORDS, IRREGULAR_PARTICIPLES, KEY_ENDINGS, PEOPLE_TABLES,
    PERSON_ROLES, PERSONAL_IDS, PERSONAL_NAMES, PERSONAL_NUMBERS, PERSONAL_TEXTS, PLAIN_OWNERS,
    VERSION_TABLE_ENDINGS, WRITERS,
};

/// Checks whether the name says that the person only acted on the row, as `updated_by` does.
pub fn only_acts(column: &str) -> bool {
    let words = words(column);
    let is_in = |list: &str, word: &str| list.split_whitespace().any(|one| one == word);
    let is_deed = |pair: &[String]| {
        pair[1] == "by" && !is_in(AUTHORSHIP, &pair[0]) || pair == ["assigned", "to"]
    };
    words.iter().any(|word| is_in(ACTORS, word)) || words.windows(2).any(is_deed)
}

/// Checks whether the column is named like a key to the table, as `user_id` and `targetUserId` are
/// to `auth_users`.
pub fn refers_to(column: &str, table: &str) -> bool {
    let Some(stem) = referenced_noun(column) else {
        return false;
    };
    words(table)
        .pop()
        .is_some_and(|noun| spells_table(&stem, &noun))
}

/// Returns `user` for `user_id` and `targetUserUuid`, and `None` for a name with another ending.
pub fn referenced_noun(column: &str) -> Option<String> {
    let mut words = words(column);
    words.pop_if(|last| ["id", "uuid"].contains(&last.as_str()))?;
    words.pop()
}

/// Checks whether the column is named like a key to the table, without extra words. `user_id`
/// passes for `users`, and `blog_post_id` for `blog_posts`, but `reply_to_user_id` does not.
pub fn refers_plainly_to(column: &str, table: &str) -> bool {
    match (&words(column)[..], &words(table)[..]) {
        ([role @ .., _, _], [start @ .., _]) => start.ends_with(role) && refers_to(column, table),
        _ => false,
    }
}

/// Checks whether a column of `table` contains the whole name of `parent`, apart from a prefix that
/// both tables share. `shop_items.order_id` matches `shop_orders`, but `posts.tag_id` does not
/// match `featured_tags`.
pub fn is_named_after(column: &str, table: &str, parent: &str) -> bool {
    let name = words(parent);
    let prefix = name.get(..(name.len() + 1).saturating_sub(words(column).len()));
    refers_plainly_to(column, parent)
        && prefix.is_some_and(|prefix| words(table).starts_with(prefix))
}

/// Checks for a name like `created_by` or `creator_id`. That person entered the row, but it may
/// describe somebody else.
pub fn is_creator(column: &str) -> bool {
    let words = words(column);
    words.iter().any(|word| word == "creator")
        || words.windows(2).any(|pair| pair == ["created", "by"])
}

pub fn is_named_like_an_id(column: &str) -> bool {
    let last = words(column).pop().unwrap_or_default();
    only_acts(column) || ID_WORDS.split_whitespace().any(|word| word == last)
}

pub fn is_named_like_a_personal_id(column: &str) -> bool {
    ends_in_one_of(column, PERSONAL_IDS)
}

/// Checks whether even a text column of this name is a key, as `editor_id` and `updated_by` are.
pub fn is_named_like_a_key(column: &str) -> bool {
    let last = words(column).pop().unwrap_or_default();
    KEY_ENDINGS.contains(&last.as_str()) || names_a_doer(column)
}

/// Checks whether `column` is named like a value of the person whom the column `key` references, as
/// `last_poster_name` is for `last_poster_id`.
pub fn is_named_like_copy(column: &str, key: &str) -> bool {
    let is_copied = |word: &str| COPIED.split(' ').any(|copied| copied == word);
    let name = words(column);
    let mut stem = words(key);
    stem.pop_if(|last| ["id", "uid", "uuid"].contains(&last.as_str()));
    let Some((noun, role)) = stem.split_last() else {
        return false;
    };

    // For the key `last_post_user_id`, `role` is `last_post` and `noun` is `user`. Examine the
    // words of the column's name that follow `last_post`.
    match name.strip_prefix(role) {
        // `last_post_user_display_name` is a copy for the key `last_post_user_id`: it repeats
        // `user`, and ends in a word of `COPIED`.
        Some([first, .., last]) if first == noun => is_copied(last),
        // For the key `last_post_user_id`, `last_post_email` is a copy, but `last_post_name` and
        // `last_post_slug` describe the post.
        Some([word]) if !role.is_empty() && noun.starts_with("user") && is_copied(word) => {
            word != "name" && word != "slug"
        }
        // Ignore word boundaries, so that `last_post_useremail` and `lastpostusername` count as
        // copies for the key `last_post_user_id`.
        _ => name
            .concat()
            .strip_prefix(&stem.concat())
            .is_some_and(is_copied),
    }
}

/// Checks whether a column of a table of people is named like a person's name or address.
pub fn is_named_like_own_value(column: &str) -> bool {
    ends_in_one_of(column, COPIED) || is_named_personal(column)
}

/// Checks for a name such as `author_name` or `nickname`, which does not say whose name it is.
pub fn is_named_like_a_name(column: &str) -> bool {
    let is_copy_for = |writer| is_named_like_copy(column, writer);
    WRITERS.split(' ').any(is_copy_for) || ends_in_one_of(column, PERSONAL_NAMES)
}

/// Checks for a name such as `last_sign_in_ip` or `userAgent`, but not `zip` or `email_subject`.
pub fn is_named_personal(column: &str) -> bool {
    is_named_personal_number(column) || ends_in_one_of(column, PERSONAL_TEXTS)
}

pub fn is_named_personal_number(column: &str) -> bool {
    ends_in_one_of(column, PERSONAL_NUMBERS)
}

fn ends_in_one_of(column: &str, endings: &str) -> bool {
    let words = words(column);
    let is_listed = |ending: String| endings.split_whitespace().any(|one| one == ending);
    (0..words.len()).any(|start| is_listed(words[start..].concat()))
}

/// Checks whether a key to the column `referenced` of `people` is named after that table, or like an
/// owner, without another word. `user_id` and `authorId` are, but `physician_user_id` is not.
pub fn is_exact_name(column: &str, people: &str, referenced: &str) -> bool {
    let name = words(column).concat();
    let last_word = words(people).pop().unwrap_or_default();
    let is_owner = |noun: &str| {
        PLAIN_OWNERS.split(' ').any(|owner| owner == noun)
            || spells_table(noun, people)
            || spells_table(noun, &last_word)
    };

    let endings = ["", "id", "uuid", &words(referenced).concat()];
    let mut nouns = endings.iter().filter_map(|end| name.strip_suffix(end));
    nouns.any(is_owner) && !only_acts(column) && !is_creator(column)
}

/// Checks whether the name has a word for a person before `id`, as `owner_id` does.
pub fn has_role_of_person(column: &str) -> bool {
    let roles = PERSON_ROLES;
    matches!(&words(column)[..], [.., role, last] if last == "id" && roles.contains(&role.as_str()))
}

/// Checks whether a column is named like a person's id, whatever the table of people is called.
pub fn suggests_a_person(column: &str) -> bool {
    let tables = PEOPLE_TABLES;
    tables.iter().any(|table| refers_to(column, table))
        || has_role_of_person(column)
        || names_a_doer(column)
}

/// Checks whether the name says who did something, as `created_by` and `performedById` do, and
/// `sort_by` does not.
pub fn names_a_doer(column: &str) -> bool {
    let mut words = words(column);
    words.pop_if(|last| last == "id");
    let is_deed = |word: &str| word.ends_with("ed") || IRREGULAR_PARTICIPLES.contains(&word);
    matches!(&words[..], [.., deed, by] if by == "by" && is_deed(deed))
}

/// Checks whether a table seems to store the earlier states of other rows, as `post_edits` and
/// Django's `wiki_pagerevision` do.
pub fn has_revisions(table: &str) -> bool {
    let last = words(table).pop().unwrap_or_default();
    let ends_in = |ending: &&str| last.trim_end_matches('s').ends_with(ending);
    let endings = VERSION_TABLE_ENDINGS;
    endings.iter().any(ends_in) && !["conversion", "credit"].iter().any(ends_in)
}
