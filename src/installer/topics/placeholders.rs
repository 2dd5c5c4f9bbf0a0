//! Replaces the placeholders of topic files.

use crate::pg::catalog::quote_ident;
use crate::pg::context::with_settings;
use crate::text::template;

/// `text ~ '@visible@'`: a character that can be seen. White space, controls and what Unicode lets a
/// program leave out (zero-width characters, fillers, marks of direction, tags) are not.
const VISIBLE: &str = concat!(
    r"[^\s\u0001-\u001F\u007F-\u00A0\u00AD\u034F\u061C\u115F\u1160\u1680\u17B4\u17B5\u180B-\u180F",
    r"\u2000-\u200F\u2028-\u202F\u205F-\u206F\u2800\u3000\u3164\uFE00-\uFE0F\uFEFF\uFFA0",
    r"\uFFF0-\uFFFB\U000E0000-\U000E0FFF]",
);

/// `EXCEPTION WHEN integrity_constraint_violation THEN @raise_without_row@;` raises the error again, without the row or key
/// in its detail. This is no function, because only the handler itself can read the error's fields.
const RAISE_WITHOUT_ROW: &str = "DECLARE
        failed_schema text; failed_table text; failed_column text; failed_constraint text; failed_detail text; failed_hint text;
    BEGIN
        GET STACKED DIAGNOSTICS failed_schema = SCHEMA_NAME, failed_table = TABLE_NAME, failed_column = COLUMN_NAME,
            failed_constraint = CONSTRAINT_NAME, failed_detail = PG_EXCEPTION_DETAIL, failed_hint = PG_EXCEPTION_HINT;
        PERFORM @private@.withhold_row(
            SQLSTATE, SQLERRM, failed_detail, failed_hint, failed_schema, failed_table, failed_column, failed_constraint);
        RAISE;
    END";

/// A schema's name as the topic files use it: `@schema@` is the identifier, quoted where it must be,
/// `@schema:raw@` its bare text for use inside a quoted identifier. `@private@` is the schema beside it that app roles
/// cannot name.
#[derive(Clone)]
pub struct SchemaNames {
    pub identifier: String,
    pub private: String,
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

/// The search path along which the names of a module's objects need no schema, private ones included.
pub fn search_path(schema: &str) -> String {
    let names = SchemaNames::of(schema);
    format!("{}, {}, pg_temp", names.identifier, names.private)
}

/// Runs `work` where the names of the schema's objects need no schema, and in silence.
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

/// Gives a CREATE FUNCTION in PL/pgSQL the directive, unless it has one. The lines keep their numbers.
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

/// Returns a definition without any such directive, which alone is no reason to replace the owner's function.
pub fn without_directive(definition: &str) -> String {
    let definition = definition.replace(&format!("{DIRECTIVE} "), "");
    definition.replace("\n#variable_conflict use_column", "")
}

const TYPE_OF: &str = "@type_of:";

/// Fills in `@type_of:table.column:default@`: the column's type where the table is there already,
/// the default where it is not. `existing` looks the type up.
pub fn fill_types(text: &str, existing: impl Fn(&str, &str) -> Option<String>) -> String {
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
                // Keeps a clause after the default type, as in `uuid DEFAULT …`, unless the column has another type.
                match existing(table, column) {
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
        let existing = |table: &str, _: &str| (table == "milestones").then(|| "bigint".to_owned());
        assert_eq!(
            fill_types(text, existing),
            "milestone_id bigint NULL, x text"
        );
        let text = "id @type_of:t.id:uuid DEFAULT gen_random_uuid()@";
        let of_type = |name: &str| fill_types(text, |_, _| Some(name.to_owned()));
        assert_eq!(of_type("uuid"), "id uuid DEFAULT gen_random_uuid()");
        assert_eq!(of_type("bigint"), "id bigint");
    }
}
