//! The kinds of schema objects that the installer compares or records, with their names in
//! `describe.sql` and `community_state.module_object`.
//!
//! `describe.sql` never returns these kinds:
//!
//! - `UsefulIndex`: an index that an upgrade did not build on a large table. `status()` recommends
//!   it.
//! - `Schema`: records that the schema existed before its module.
//! - `Superseded`: an object of the application that the module has replaced.
//! - `Access`: a table's option `module_access`.
//! - `Confirmation`: whether the owner has confirmed the rows of an adopted table.
//! - `Comment`: the text of a COMMENT statement.

macro_rules! kinds {
    ($($kind:ident = $name:literal,)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum ObjectKind {
            $($kind),*
        }

        impl ObjectKind {
            pub fn named(name: &str) -> Option<ObjectKind> {
                match name {
                    $($name => Some(ObjectKind::$kind),)*
                    _ => None,
                }
            }
        }

        impl std::fmt::Display for ObjectKind {
            fn fmt(&self, formatter: &mut std::fmt::Formatter) -> std::fmt::Result {
                formatter.write_str(match self {
                    $(ObjectKind::$kind => $name),*
                })
            }
        }
    };
}

kinds! {
    EnumType = "enum type",
    Table = "table",
    Column = "column",
    Default = "default",
    NotNull = "not null",
    Constraint = "constraint",
    Index = "index",
    UsefulIndex = "useful index",
    Function = "function",
    View = "view",
    Trigger = "trigger",
    TriggerState = "trigger state",
    RowSecurity = "row security",
    Policy = "policy",
    ReplicaIdentity = "replica identity",
    Rule = "rule",
    SchemaGrant = "schema grant",
    Grant = "grant",
    FunctionGrant = "function grant",
    Schema = "schema",
    Superseded = "superseded",
    Access = "access",
    Confirmation = "confirmation",
    Comment = "comment",
}
