//! Decodes the texts by which `describe.sql` represents column defaults, grants, policies and
//! functions.

/// A column's default, printed as `<expression>`, `stored <expression>` or `identity `.
#[derive(Clone, Copy)]
pub enum DefaultFact<'a> {
    Expression(&'a str),
    Generated(&'a str),
    Identity,
}

impl<'a> DefaultFact<'a> {
    pub fn decode(definition: &'a str) -> Self {
        match definition.split_once(' ') {
            Some(("stored", expression)) => DefaultFact::Generated(expression),
            Some(("identity", _)) => DefaultFact::Identity,
            _ => DefaultFact::Expression(definition),
        }
    }

    pub fn is_generated(self) -> bool {
        matches!(self, DefaultFact::Generated(_))
    }

    /// Returns `None` for a generated or identity column.
    pub fn expression(self) -> Option<&'a str> {
        match self {
            DefaultFact::Expression(expression) => Some(expression),
            _ => None,
        }
    }
}

/// A grant on a relation or function, printed like `UPDATE (title) to authenticated`.
pub struct Grant<'a> {
    pub privilege: &'a str,
    /// The quoted column in parentheses, unless the grant covers the whole object.
    pub column: Option<&'a str>,
    /// `PUBLIC`, `anon`, `authenticated` or `service_role`, so it never needs quotes.
    pub role: &'a str,
}

impl<'a> Grant<'a> {
    pub fn decode(name: &'a str) -> Self {
        let (right, role) = name.rsplit_once(" to ").unwrap_or((name, "PUBLIC"));
        let (privilege, rest) = right.split_once(' ').unwrap_or((right, ""));
        let column = Some(rest).filter(|rest| rest.starts_with('('));
        Grant {
            privilege,
            column,
            role,
        }
    }

    pub fn is_for_app_role(&self) -> bool {
        is_app_role(self.role)
    }
}

/// Checks whether the role applies to the application's users. Excludes `service_role`, which is
/// the application's own server.
fn is_app_role(role: &str) -> bool {
    ["PUBLIC", "anon", "authenticated"].contains(&role)
}

/// Checks whether a policy, printed like `permissive select to anon using (…)`, is permissive and
/// applies to `PUBLIC`, `anon` or `authenticated`.
pub fn admits_app_role(policy: &str) -> bool {
    let head = policy.split('(').next().unwrap_or_default();
    let mut words = head.split([' ', ',']);
    words.next() == Some("permissive") && words.any(is_app_role)
}

/// Checks whether a policy applies to SELECT.
pub fn applies_to_reads(policy: &str) -> bool {
    matches!(policy.split(' ').nth(1), Some("select" | "all"))
}

/// The result type of an SQL or PL/pgSQL function, and whether it is SECURITY DEFINER.
pub struct FunctionHead<'a> {
    result: &'a str,
    pub is_definer: bool,
}

impl<'a> FunctionHead<'a> {
    pub fn decode(definition: &'a str) -> Self {
        let languages = [" plpgsql ", " sql "].into_iter();
        let end = languages
            .filter_map(|language| definition.find(language))
            .min();
        let (result, rest) = definition.split_at(end.unwrap_or_default());

        // In `sql s u definer …`, skip the language, the volatility and the parallel safety.
        let is_definer = rest.split_whitespace().nth(3) == Some("definer");
        FunctionHead { result, is_definer }
    }

    /// Checks whether the result, or a column of it, has this type or is an array of it.
    pub fn returns(&self, type_name: &str) -> bool {
        let columns = self.result.split(',');
        let mut types = columns.filter_map(|column| column.rsplit(' ').next());
        types.any(|found| found.trim_end_matches([')', '[', ']']) == type_name)
    }
}

#[cfg(test)]
mod decoding {
    use super::*;

    #[test]
    fn a_result_column_counts_by_its_type_and_not_by_its_name() {
        let head =
            FunctionHead::decode("TABLE(tags bigint, found posts[]) sql s u definer SELECT 1");
        assert!(head.is_definer && head.returns("posts") && !head.returns("tags"));
        assert!(!FunctionHead::decode("SETOF posts plpgsql s u strict -- definer").is_definer);
    }

    #[test]
    fn a_granted_column_may_have_any_name() {
        let grant = Grant::decode(r#"UPDATE ("sent to anon") to service_role"#);
        assert_eq!(
            (grant.privilege, grant.column),
            ("UPDATE", Some(r#"("sent to anon")"#))
        );
        assert!(!grant.is_for_app_role());
        assert_eq!(
            Grant::decode("SELECT with grant option to anon").column,
            None
        );
    }
}
