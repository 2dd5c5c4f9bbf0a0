//! Describes a result that is refused until the argument `confirm` has its item.

use super::findings::Inexactness;
use super::request::INEXACT;
use crate::error::undo as errors;
use pgrx::pg_sys::Oid;

pub enum Confirmation {
    Consents(usize),
    Tree { table: Oid, name: String },
    Inexact(Box<Inexactness>),
}

impl Confirmation {
    pub fn item(&self) -> String {
        match self {
            Confirmation::Consents(1) => "1 consent".to_owned(),
            Confirmation::Consents(count) => format!("{count} consents"),
            Confirmation::Tree { name, .. } => format!("tree {name}"),
            Confirmation::Inexact(one) => format!("{INEXACT}{}", one.name),
        }
    }

    /// Returns a line for the refusal's DETAIL. The Django package finds it by its item.
    pub fn explanation(&self) -> String {
        let text = match self {
            Confirmation::Consents(count) => errors::restored_consents(*count),
            Confirmation::Tree { name, .. } => errors::tree_to_rebuild(name),
            Confirmation::Inexact(one) => {
                let hint = one.report.hint().unwrap_or_default();
                format!("{}. {hint}", one.report.message())
            }
        };
        format!("{}: {text}", self.item())
    }
}
