//! Excludes the columns that look secret after a DDL statement, and did not before it: an added
//! `otp_secret`, or a `code` that was renamed to `api_token`. This happens at the end of the
//! statement, so the rest of its transaction can fill the column.
//!
//! A suspect that was audited before the statement stays audited. Otherwise a restore, which adds
//! constraints to audited tables, would change what they log.

use super::secrets;
use crate::attachment::table::Table;
use crate::attachment::{partitions, store};
use crate::engines::audit::log::accepted;
use crate::engines::audit::spec::Recording;
use crate::error::{self, audit as errors};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{Column, columns, quote_ident};
use pgrx::PgLogLevel;

/// An audited table before a DDL statement.
pub struct FormerSecrets {
    name: RelationName,
    columns: Vec<Column>,
    /// The columns that the log accepted, and the suspects that were audited anyway.
    allowed: Vec<String>,
}

impl FormerSecrets {
    pub fn of(table: &Table, recording: &Recording) -> FormerSecrets {
        let excluded = [&recording.exclude[..], &recording.absent].concat();
        let mut allowed = crate::attachment::secrets::suspects(table.oid, &excluded);
        allowed.extend(secrets::accepted_by_log(table, recording));
        FormerSecrets {
            name: table.name.clone(),
            columns: columns::all(table.oid),
            allowed,
        }
    }

    /// Excludes the new suspects in `recording` and in the table's triggers. Rejects the statement
    /// if one of them is in the primary key.
    pub fn exclude_new(&self, table: &Table, recording: &mut Recording) {
        let mut allowed = secrets::accepted_by_log(table, recording);
        for column in &self.columns {
            if self.allowed.contains(&column.name) {
                allowed.extend(lookup::column_name(table.oid, column.number));
            }
        }

        // An excluded secret may have become the primary key, which entries cannot omit.
        let key = table.primary_key();
        let in_key: Vec<_> = recording
            .secrets
            .extract_if(.., |name| key.contains(name))
            .collect();
        recording.exclude.retain(|name| !in_key.contains(name));
        for name in in_key
            .iter()
            .chain(&secrets::indispensable(table, recording))
        {
            if !allowed.contains(name) && !recording.accepted.contains(name) {
                self.refuse(table, recording, name);
            }
        }

        let added = secrets::exclude_suspects(table, recording, &allowed);
        if added.is_empty() && in_key.is_empty() {
            return;
        }
        for mut attachment in store::attachments::<Recording>(table.oid) {
            attachment.spec = Box::new(recording.clone());
            partitions::write(&attachment);
        }
        for column in added {
            errors::secret_excluded(&table.name.to_string(), &column).report(PgLogLevel::NOTICE);
        }
    }

    /// The hint runs after the statement's rollback, so it uses the former names.
    fn refuse(&self, table: &Table, recording: &Recording, name: &str) -> ! {
        let number = lookup::column_number(table.oid, name);
        let former = self
            .columns
            .iter()
            .find(|column| Some(column.number) == number);
        let log = table.name_in_schema(&recording.schema, &recording.log);
        let table = self.name.to_string();
        error::raise(match former.zip(log.find()) {
            Some((former, log)) => {
                let item = format!("{table}.{}", quote_ident(&former.name));
                errors::secret_key(&table, name, &accepted::call(log, &item))
            }
            None => {
                let reason = format!("column {name} of its primary key looks like a secret");
                errors::unfit_type(&table, &reason)
            }
        })
    }
}
