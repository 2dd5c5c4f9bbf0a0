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
use crate::engines::audit::reading::settings::SettingColumns;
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
    settings: SettingColumns,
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
            settings: setting_columns(table, recording),
        }
    }

    /// Excludes the new suspects in `recording` and in the table's triggers. Rejects the statement
    /// if one of them is in the primary key.
    pub fn exclude_new(&self, table: &Table, recording: &mut Recording) {
        let mut allowed = secrets::accepted_by_log(table, recording);
        allowed.extend(self.present_names(table, &self.allowed));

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
        let has_kept_settings = self.keep_settings(table, recording);
        if added.is_empty() && in_key.is_empty() && !has_kept_settings {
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

    /// Stores the columns of a table of settings in `recording` if the statement has made one of
    /// them unrecognizable, as by renaming `value`. Returns whether it has.
    fn keep_settings(&self, table: &Table, recording: &mut Recording) -> bool {
        let former = SettingColumns {
            names: self.present_names(table, &self.settings.names),
            values: self.present_names(table, &self.settings.values),
        };
        let now = setting_columns(table, recording);
        let mut both = now.clone();
        both.add(&former);
        if both != now {
            recording.settings.add(&former);
        }
        both != now
    }

    /// Returns the current names of the columns that had the `former` ones.
    fn present_names(&self, table: &Table, former: &[String]) -> Vec<String> {
        let columns = self
            .columns
            .iter()
            .filter(|column| former.contains(&column.name));
        columns
            .filter_map(|column| lookup::column_name(table.oid, column.number))
            .collect()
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

fn setting_columns(table: &Table, recording: &Recording) -> SettingColumns {
    let log = table
        .name_in_schema(&recording.schema, &recording.log)
        .find();
    log.map_or_else(SettingColumns::default, |log| {
        SettingColumns::of(table.oid, recording, log)
    })
}
