//! Recognizes the names of columns and tables that usually store a secret: a password, a token or a
//! key. Audit logs and personal data exports omit them.

use super::words::{
    AMBIGUOUS_SECRETS, COPY_WORDS, HASHED_SECRETS, METADATA_WORDS, OAUTH_COLUMNS,
    OAUTH_TABLE_ENDINGS, SECRET_ENDINGS, SECRET_TABLE_ENDINGS, SECRET_TABLE_PARTS, SECRETS,
    WORDS_BEFORE_CODE, WORDS_BEFORE_KEY,
};

/// Checks whether a column's name suggests a secret, in snake case or in camel case.
pub fn looks_secret(column: &str) -> bool {
    let words = words(column);
    let words: Vec<_> = words.iter().map(String::as_str).collect();
    let is_secret_pair = |pair: &[&str]| match pair[1] {
        "key" | "keys" => WORDS_BEFORE_KEY.contains(&pair[0]),
        "code" | "codes" => WORDS_BEFORE_CODE.contains(&pair[0]),
        _ => false,
    };
    !is_metadata(&words)
        && (words.iter().any(|word| SECRETS.contains(word)) || words.windows(2).any(is_secret_pair))
}

fn is_metadata(words: &[&str]) -> bool {
    matches!(words, ["is" | "has", ..])
        || words
            .last()
            .is_some_and(|last| METADATA_WORDS.contains(last))
}

/// Recognizes secrets that [`looks_secret`] misses, for text and bytea columns: joined words such
/// as `resettoken`, and `pin_hash` if `others`, the table's column names, include `pin_salt`.
pub fn looks_like_secret_text(column: &str, others: &[&str]) -> bool {
    let own = words(column);
    let own: Vec<_> = own.iter().map(String::as_str).collect();
    let is_secret = |word: &&str| {
        word.contains("password") || SECRET_ENDINGS.iter().any(|end| word.ends_with(end))
    };
    match &own[..] {
        [stem @ .., "hash"]
            if others
                .iter()
                .any(|other| words(other) == [stem, &["salt"]].concat()) =>
        {
            true
        }
        _ if HASHED_SECRETS.contains(&own.concat().as_str()) => true,
        _ => !is_metadata(&own) && own.iter().any(is_secret),
    }
}

/// Returns true if the last word is `pass`, `pw` or `nonce`. The owner is asked about such a
/// column, but it is not excluded: `mailbox_pass` is a secret, and `boarding_pass` is not.
pub fn is_ambiguous_name(column: &str) -> bool {
    let last = words(column).pop();
    last.is_some_and(|last| AMBIGUOUS_SECRETS.contains(&last.as_str()))
}

/// Returns true for table names such as `sessions`, `AccessToken` or `password_resets`. Such a table
/// may store valid tokens in a column with a harmless name, such as `value`, and so may a cache.
pub fn is_name_of_secret_table(table: &str) -> bool {
    let words = words(table);
    let joined = words.concat();
    let name = joined.strip_suffix('s').unwrap_or(&joined);
    let has_ending = |ending| name.ends_with(ending);

    SECRET_TABLE_ENDINGS.split(' ').any(has_ending) && !has_ending("possession")
        || SECRET_TABLE_PARTS.iter().any(|part| name.contains(part))
        || name.contains("oauth") && OAUTH_TABLE_ENDINGS.into_iter().any(has_ending)
        || words
            .iter()
            .any(|word| word.trim_end_matches('s').ends_with("cache"))
}

/// Returns true for the columns of a table of OAuth authorization codes, which may have a name as
/// harmless as `grants`.
pub fn are_columns_of_oauth_codes(columns: &[&str]) -> bool {
    let has = |name| columns.iter().any(|column| words(column).concat() == name);
    has("code") && OAUTH_COLUMNS.into_iter().any(has)
}

/// Returns true if `column` is named like a copy of `source`, as `pin_backup` and `pin2` are of
/// `pin`.
pub fn looks_like_copy(column: &str, source: &str) -> bool {
    let core = |name| {
        let mut words = words(name);
        words.retain(|word| COPY_WORDS.split(' ').all(|copy| copy != word));
        words
    };
    !core(source).is_empty() && core(column) == core(source)
}

/// Splits a name in snake case or camel case into its words, in lower case and without digits.
pub fn words(name: &str) -> Vec<String> {
    split_words(name, char::is_alphabetic)
}

/// Like [`words`], but `s3_object` becomes `s3` and `object`.
pub fn words_with_digits(name: &str) -> Vec<String> {
    split_words(name, char::is_alphanumeric)
}

fn split_words(name: &str, is_in_word: fn(char) -> bool) -> Vec<String> {
    let mut spaced = String::new();
    let mut follows_lowercase = false;
    for letter in name.chars() {
        if letter.is_uppercase() && follows_lowercase {
            spaced.push(' ');
        }
        follows_lowercase = letter.is_lowercase() || letter.is_numeric();
        spaced.extend(letter.to_lowercase());
    }
    let words = spaced.split(|letter: char| !is_in_word(letter));
    words
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

#[cfg(test)]
mod secret_names {
    use super::{is_name_of_secret_table, looks_secret};

    #[test]
    fn only_the_end_of_a_name_makes_a_table_secret() {
        for name in ["sessions", "AccessToken", "account_emailconfirmation"] {
            assert!(is_name_of_secret_table(name), "{name}");
        }
        for name in ["session_notes", "possessions", "users"] {
            assert!(!is_name_of_secret_table(name), "{name}");
        }
    }

    #[test]
    fn passwords_tokens_and_keys_are_secrets_in_any_spelling() {
        let names = "password password_encrypted encrypted_password passwordHash password_digest totp_2fa_secret \
                     private_key APIKey api_key reset_password_token otp_backup_codes session_key token_hash";
        for name in names.split_whitespace() {
            assert!(looks_secret(name), "{name}");
        }
    }

    #[test]
    fn facts_about_secrets_and_similar_words_are_no_secrets() {
        let names = "password_changed_at totp_2fa_enabled token_count input_tokens is_secret token_id public_key key \
                     secretary country_code hash email";
        for name in names.split_whitespace() {
            assert!(!looks_secret(name), "{name}");
        }
    }
}
