//! Replaces placeholders such as `@schema@` in the SQL files of a module, and provides the search
//! path and the PL/pgSQL directive that these files rely on.

use crate::pg::catalog::quote_ident;
use crate::pg::context::with_settings;
use crate::text::template;

/// Replaces `@visible@`: a regular expression that matches one visible character. It excludes white
/// space, control characters and Unicode's ignorable characters (zero-width characters, fillers,
/// direction marks, tags).
const VISIBLE: &str = concat!(
    r"[^\s\u0001-\u001F\u007F-\u00A0\u00AD\u034F\u061C\u115F\u1160\u1680\u17B4\u17B5\u180B-\u180F",
    r"\u2000-\u200F\u2028-\u202F\u205F-\u206F\u2800\u3000\u3164\uFE00-\uFE0F\uFEFF\uFFA0",
    r"\uFFF0-\uFFFB\U000E0000-\U000E0FFF]",
);

/// `EXCEPTION WHEN integrity_constraint_violation THEN @raise_without_row@;` raises the error
/// again, without the row or key in its detail. This cannot be a function, because only the handler
/// itself can read the error's fields. The detail stays if `is_service()` is true, or if the error
/// has a hint or names no table.
const RAISE_WITHOUT_ROW: &str = "DECLARE
        failed_schema text; failed_table text; failed_column text; failed_constraint text; failed_detail text; failed_hint text;
    BEGIN
        GET STACKED DIAGNOSTICS failed_schema = SCHEMA_NAME, failed_table = TABLE_NAME, failed_column = COLUMN_NAME,
            failed_constraint = CONSTRAINT_NAME, failed_detail = PG_EXCEPTION_DETAIL, failed_hint = PG_EXCEPTION_HINT;
        PERFORM @private@.withhold_row(
            SQLSTATE, SQLERRM, failed_detail, failed_hint, failed_schema, failed_table, failed_column, failed_constraint);
        RAISE;
    END";

#[derive(Clone)]
pub struct SchemaNames {
    /// Replaces `@schema@`: the schema's name, quoted if necessary.
    pub identifier: String,
    /// Replaces `@private@`: the module's internal schema `<schema>_private`, quoted if necessary.
    pub private: String,
    /// Replaces `@schema:raw@`: the unquoted name, as in `"@schema:raw@_erase_account"`.
    pub raw: String,
}

impl SchemaNames {
    pub fn of(schema: &str) -> SchemaNames {
        SchemaNames {
            identifier: quote_ident(schema),
            private: quote_ident(&format!("{schema}_private")),
            raw: schema.to_owned(),
        }
    }

    pub fn fill(&self, text: &str) -> String {
        let raise = template::substitute(RAISE_WITHOUT_ROW, &[("@private@", &self.private)]);
        template::substitute(
            text,
            &[
                ("@schema@", &self.identifier),
                ("@private@", &self.private),
                ("@schema:raw@", &self.raw.replace('"', "\"\"")),
                ("@visible@", VISIBLE),
                ("@escaped_visible@", &VISIBLE.replace('\\', r"\\")),
                ("@raise_without_row@", &raise),
            ],
        )
    }
}

/// Returns a search path that finds a module's objects, such as `forum, forum_private, pg_temp`.
pub fn search_path(schema: &str) -> String {
    let names = SchemaNames::of(schema);
    format!("{}, {}, pg_temp", names.identifier, names.private)
}

/// Runs `work` with `schema` and `<schema>_private` as the search path, and hides its notices.
pub fn in_schema<T>(schema: &str, work: impl FnOnce() -> T) -> T {
    let path = search_path(schema);
    with_settings(
        &[
            (c"search_path", path.as_str()),
            (c"client_min_messages", "warning"),
        ],
        work,
    )
}

/// Makes a name in PL/pgSQL mean the variable, even if the application adds a column of that name.
const DIRECTIVE: &str = "#variable_conflict use_variable";

/// Adds `#variable_conflict use_variable` to a CREATE FUNCTION in PL/pgSQL, unless it has its own
/// `#variable_conflict`. Adds no line break, so errors report the same line numbers.
pub fn with_directive(function: &str) -> String {
    match function.split_once(" $$") {
        Some((head, body))
            if head.contains("LANGUAGE plpgsql") && !body.contains("#variable_conflict") =>
        {
            format!("{head} $${DIRECTIVE} {body}")
        }
        _ => function.to_owned(),
    }
}

/// Strips `#variable_conflict` from a function's definition before two releases are compared. If
/// only that directive has changed, an upgrade must not overwrite the owner's customized function.
pub fn without_directive(definition: &str) -> String {
    let definition = definition.replace(&format!("{DIRECTIVE} "), "");
    definition.replace("\n#variable_conflict use_column", "")
}

const TYPE_OF: &str = "@type_of:";

/// Replaces `@type_of:table.column:default@` with the type that `existing` returns for the table,
/// the column and the default, and otherwise with the default.
pub fn fill_types(text: &str, existing: impl Fn(&str, &str, &str) -> Option<String>) -> String {
    let mut filled = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once(TYPE_OF) {
        filled.push_str(before);
        let parts = after
            .split_once('@')
            .and_then(|(inside, tail)| Some((inside.split_once(':')?, tail)))
            .and_then(|((column, default), tail)| Some((column.split_once('.')?, default, tail)));

        match parts {
            Some(((table, column), default, tail)) => {
                // The default may include a clause, as in `uuid DEFAULT gen_random_uuid()`. Keep
                // it, unless the existing column has another type.
                match existing(table, column, default) {
                    Some(actual) if !default.starts_with(&actual) => filled.push_str(&actual),
                    _ => filled.push_str(default),
                }
                rest = tail;
            }
            None => {
                filled.push_str(TYPE_OF);
                rest = after;
            }
        }
    }

    filled + rest
}

#[cfg(test)]
mod filling {
    use super::*;

    #[test]
    fn a_type_placeholder_takes_the_type_of_an_existing_column_and_else_its_default() {
        let text = "milestone_id @type_of:milestones.id:uuid@ NULL, x @type_of:a.b:text@";
        let existing =
            |table: &str, _: &str, _: &str| (table == "milestones").then(|| "bigint".to_owned());
        assert_eq!(
            fill_types(text, existing),
            "milestone_id bigint NULL, x text"
        );
        let text = "id @type_of:t.id:uuid DEFAULT gen_random_uuid()@";
        let of_type = |name: &str| fill_types(text, |_, _, _| Some(name.to_owned()));
        assert_eq!(of_type("uuid"), "id uuid DEFAULT gen_random_uuid()");
        assert_eq!(of_type("bigint"), "id bigint");
    }
}
