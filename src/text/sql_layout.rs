//! Wraps generated SQL and prose for a terminal. A quoted name or literal is never split, and its
//! control characters are written as escapes, so that the SQL means the same when it is copied from
//! the screen.

const WIDTH: usize = 78;
const SQL_INDENT: &str = "    ";

/// A piece of text that must stay on one line, such as `SELECT` or `'two words'`.
#[derive(Default)]
struct Word {
    /// The spaces and newlines between the previous word and this one.
    gap: String,
    text: String,
}

fn is_unprintable(character: char) -> bool {
    character.is_control() || matches!(character, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

fn width(text: &str) -> usize {
    text.chars().count()
}

/// Returns the byte length of the quoted name or literal at the start of `text`, including its
/// quotes: 7 for `'it''s'`. Returns `None` if there is none, or if it is not closed.
fn quoted_length(text: &str) -> Option<usize> {
    let mut end = usize::from(text.starts_with("E'"));
    let quote = text[end..]
        .chars()
        .next()
        .filter(|first| matches!(first, '\'' | '"'))?;
    while text[end..].starts_with(quote) {
        end += text[end + 1..].find(quote)? + 2;
    }
    Some(end)
}

fn escape_characters(text: &str, prefix: &str, is_escaped: impl Fn(char) -> bool) -> String {
    let mut escaped = String::new();
    for character in text.chars() {
        if is_escaped(character) {
            escaped += &format!("{prefix}{:04X}", u32::from(character));
        } else {
            escaped.push(character);
        }
    }
    escaped
}

/// Rewrites a quoted name or literal with Unicode escapes if it contains a control character or a
/// delimiter of a block comment: `'a*/b'` gives `E'a\u002A/b'`.
fn escape_quoted(quoted: &str) -> String {
    let has_delimiter = quoted.contains("/*") || quoted.contains("*/");
    let is_escaped = |character| is_unprintable(character) || has_delimiter && character == '*';
    if !quoted.contains(is_escaped) {
        return quoted.to_owned();
    }
    let doubled = quoted.replace('\\', "\\\\");
    match quoted.chars().next() {
        Some('"') => format!("U&{}", escape_characters(&doubled, "\\", is_escaped)),
        Some('\'') => format!("E{}", escape_characters(&doubled, "\\u", is_escaped)),
        _ => escape_characters(quoted, "\\u", is_escaped),
    }
}

#[derive(Clone, Copy, PartialEq)]
enum TextSyntax {
    Sql,
    Prose,
}

/// Splits a text into words. Removes `--` comments from SQL, because wrapping one would turn its
/// second line into code.
fn words(mut rest: &str, syntax: TextSyntax) -> Vec<Word> {
    let is_sql = syntax == TextSyntax::Sql;
    let mut words = Vec::new();
    let mut word = Word::default();

    while let Some(character) = rest.chars().next() {
        let is_space = matches!(character, ' ' | '\n');
        let opens_list = is_sql && word.text.ends_with('(') && character != ')';
        if !word.text.is_empty() && (is_space || opens_list) {
            words.push(std::mem::take(&mut word));
        }

        let mut length = character.len_utf8();
        // The apostrophe of "the owner's table" opens no literal.
        let is_inside_word = word.text.ends_with(char::is_alphanumeric);
        if is_space {
            word.gap.push(character);
        } else if is_sql && rest.starts_with("--") {
            length = rest.find('\n').unwrap_or(rest.len());
        } else if !is_inside_word && let Some(quoted) = quoted_length(rest) {
            length = quoted;
            match syntax {
                TextSyntax::Sql => word.text += &escape_quoted(&rest[..length]),
                TextSyntax::Prose => word.text += &rest[..length],
            }
        } else {
            word.text.push(character);
        }
        rest = &rest[length..];
    }

    if !word.text.is_empty() {
        words.push(word);
    }
    words
}

/// Prepares SQL for use inside `/* … */`, by escaping comment delimiters in its names and literals.
pub fn for_comment(sql: &str) -> String {
    let words = words(sql, TextSyntax::Sql).into_iter();
    words.map(|word| word.gap + &word.text).collect()
}

/// Wraps prose at 78 columns. The first line begins with `indent`, and the others with two spaces.
pub fn wrap_prose(text: &str, indent: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    let printable = escape_characters(text, "\\u", is_unprintable);
    for Word { text, .. } in words(&printable, TextSyntax::Prose) {
        match lines.last_mut() {
            Some(line) if width(line) + width(&text) < WIDTH => *line += &format!(" {text}"),
            Some(_) => lines.push(format!("  {text}")),
            None => lines.push(format!("{indent}{text}")),
        }
    }
    lines
}

/// Wraps and indents SQL, and adds a final semicolon if it is missing. Keeps existing line breaks.
pub fn wrap_sql(sql: &str) -> Vec<String> {
    let mut words = words(sql, TextSyntax::Sql);
    if let Some(last) = words.last_mut().filter(|last| !last.text.ends_with(';')) {
        last.text.push(';');
    }

    let continuation = SQL_INDENT.repeat(2);
    let mut lines: Vec<String> = Vec::new();
    for (index, Word { gap, text }) in words.iter().enumerate() {
        let own_indent = gap.rsplit_once('\n').map(|(_, indent)| indent);
        match lines.last_mut() {
            Some(line) if own_indent.is_none() && !line.ends_with(';') => {
                // After `,` or `(`, move the whole next argument to a new line instead of splitting
                // it, unless it is too long even for a line of its own.
                let mut needed = item_width(&words[index..]);
                if !line.ends_with([',', '(']) || continuation.len() + needed > WIDTH {
                    needed = gap.len() + width(text);
                }
                if width(line) + needed <= WIDTH {
                    *line += &format!("{gap}{text}");
                } else {
                    lines.push(format!("{continuation}{text}"));
                }
            }
            _ => lines.push(format!("{SQL_INDENT}{}{text}", own_indent.unwrap_or(""))),
        }
    }
    lines
}

/// Returns the width of the words up to the next comma, semicolon or line break.
fn item_width(words: &[Word]) -> usize {
    let mut total = 0;
    for word in words.iter().take_while(|word| !word.gap.contains('\n')) {
        total += word.gap.len() + width(&word.text);
        if word.text.ends_with([',', ';']) {
            break;
        }
    }
    total
}
