//! The kinds of facts in a description, with the names that `describe.sql` and the registry give them.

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
    Comment = "comment",
}
