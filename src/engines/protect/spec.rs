//! The column lists of `protect_columns`, which its triggers store as their JSON argument. A client
//! is a role without the privileges of the table's owner.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Protection {
    pub maintained: Vec<String>,
    pub immutable: Vec<String>,
    pub server: Vec<String>,
    pub initial: Vec<String>,
    /// Maps a column that clients must change through a function to the call that the error's hint
    /// suggests: `status` to `publish_post(id)`.
    pub functions: BTreeMap<String, String>,
    /// The former names of protected columns that were dropped or renamed. A column that gets such a
    /// name is protected in the same way.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dropped: Option<Box<Protection>>,
    /// See [`crate::attachment::module_base`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub module: Option<serde_json::Value>,
}

impl Protection {
    /// Protects the column `heir` in the way that `other` protects the column `name`.
    fn copy(&mut self, other: &Protection, name: &String, heir: &str) {
        for (own, others) in [
            (&mut self.maintained, &other.maintained),
            (&mut self.immutable, &other.immutable),
            (&mut self.server, &other.server),
            (&mut self.initial, &other.initial),
        ] {
            if others.contains(name) {
                own.push(heir.to_owned());
            }
        }
        if let Some(function) = other.functions.get(name) {
            self.functions.insert(heir.to_owned(), function.clone());
        }
    }

    /// Accounts for each name that `former` lists or has in `dropped`, and that no list has now. Its
    /// protection passes to its `heirs`, unless they have their own. If no column has the name, it
    /// is kept in `dropped`.
    pub fn inherit(&mut self, former: &Protection, mut heirs: impl FnMut(&str) -> Vec<String>) {
        let mut dropped = Protection::default();
        for source in [Some(former), former.dropped.as_deref()]
            .into_iter()
            .flatten()
        {
            for name in source.columns() {
                for heir in heirs(name) {
                    if !self.lists(&heir) {
                        self.copy(source, name, &heir);
                    }
                }
                if !self.lists(name) && !dropped.lists(name) {
                    dropped.copy(source, name, name);
                }
            }
        }
        let has_any = dropped.columns().next().is_some();
        self.dropped = has_any.then(|| Box::new(dropped));
    }

    /// Returns the protection of the columns that exist, with the other names in `dropped`.
    pub fn for_columns(&self, exists: impl Fn(&str) -> bool) -> Protection {
        let mut present = self.clone();
        for list in [
            &mut present.maintained,
            &mut present.immutable,
            &mut present.server,
            &mut present.initial,
        ] {
            list.retain(|name| exists(name));
        }
        present.functions.retain(|name, _| exists(name));
        present.inherit(self, |name| {
            exists(name).then(|| name.to_owned()).into_iter().collect()
        });
        present
    }

    pub fn lists(&self, column: &String) -> bool {
        self.columns().any(|own| own == column)
    }

    /// Returns true if a client's INSERT cannot choose the column's value. That holds for every
    /// list except `immutable`. The exemptions of `service_role` are ignored.
    pub fn guards_insert(&self, column: &String) -> bool {
        let lists = [&self.maintained, &self.server, &self.initial];
        lists.iter().any(|list| list.contains(column)) || self.functions.contains_key(column)
    }

    /// Returns true if a client's UPDATE cannot change the column. That holds for every list except
    /// `initial`. The exemptions of `service_role` are ignored.
    pub fn guards_update(&self, column: &String) -> bool {
        let lists = [&self.maintained, &self.server, &self.immutable];
        lists.iter().any(|list| list.contains(column)) || self.functions.contains_key(column)
    }

    pub fn columns(&self) -> impl Iterator<Item = &String> {
        let lists = [
            &self.maintained,
            &self.immutable,
            &self.server,
            &self.initial,
        ];
        lists.into_iter().flatten().chain(self.functions.keys())
    }
}
