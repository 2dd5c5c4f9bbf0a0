//! Implements `plan_module()`, which lists what an installation would do and changes nothing.

use super::adoption::adopt::AdoptionState;
use super::adoption::confirmation::RowCheck;
use super::adoption::finding::{InstallEffect, InstallFinding};
use super::adoption::{obstacles, superseded};
use super::apply::install::{
    check_schema_name, expected_definition, prepare, schema_exists, scope_of_installation,
    wanted_parts,
};
use super::compare::describe::{FactKey, SchemaDescription, describe};
use super::compare::kind::ObjectKind;
use super::definition::{IDENTITY_SCHEMA, Module};
use super::registry;
use crate::pg::context::with_settings;
use crate::pg::owner_rights::as_state_owner;
use crate::pg::transaction::subtransaction::{attempt, message, run_and_roll_back, sql_error_code};
use pgrx::PgSqlErrorCode::ERRCODE_LOCK_NOT_AVAILABLE;

/// Returns the conflicts that would stop the installation, then the warnings, then the changes.
pub fn plan(module: &'static Module, schema: &str, part: Option<&str>) -> Vec<InstallFinding> {
    let wanted = part.map(|part| module.parts_through(part));
    let silently = [(c"client_min_messages", "warning")];
    as_state_owner(|| {
        check_schema_name(module, schema);
        with_settings(&silently, || {
            run_and_roll_back(|| findings(module, schema, wanted))
        })
    })
}

fn findings(module: &'static Module, schema: &str, wanted: Option<usize>) -> Vec<InstallFinding> {
    let new_schemas = [IDENTITY_SCHEMA, schema]
        .into_iter()
        .filter(|name| !schema_exists(name));
    let add =
        |name| InstallEffect::Add.of(&FactKey::of(ObjectKind::Schema, "", name), String::new());
    let new_schemas: Vec<_> = new_schemas.map(add).collect();

    let gets_usage = schema_exists(schema) && registry::installed(schema).is_none();

    let installed = match attempt(|| prepare(module, schema)) {
        Ok(installed) => installed,
        Err(failure) if sql_error_code(&failure) == ERRCODE_LOCK_NOT_AVAILABLE => failure.rethrow(),
        Err(failure) => {
            let key = FactKey::of(ObjectKind::Schema, "", schema);
            return vec![InstallEffect::Stop(sql_error_code(&failure)).of(&key, message(&failure))];
        }
    };

    let parts = wanted_parts(module, installed, wanted);
    let expected = expected_definition(module, schema, parts);

    // Describe the schema without the application's objects that the module would replace. Roll
    // back their DROP at once, to release its locks before the tables are scanned.
    let (mut superseded, found) = run_and_roll_back(|| {
        let superseded = if installed.is_none() {
            superseded::drop_all(module.name, schema)
        } else {
            SchemaDescription::default()
        };
        (superseded, describe(schema))
    });

    let adoption = AdoptionState::of(schema, &expected, &found, RowCheck::Unlocked);
    let mut findings = adoption.findings(module, schema, parts, &expected, &found);
    let scope = scope_of_installation(schema, installed, parts, &expected, &found);
    findings.retain(|finding| scope.reports_on(&finding.key));
    let mut differences =
        scope.differences(&adoption.applicable_definition(expected.clone()), &found);
    differences.retain(|one| {
        one.expected.is_some()
            && !findings
                .iter()
                .any(|other| other.key == one.key && matches!(other.effect, InstallEffect::Stop(_)))
    });

    // If the module is already installed, its rows may violate a constraint that the owner dropped
    // and that would be added again. `adoption.findings` has only checked the rows of the
    // application's tables that the module would use for the first time.
    if installed.is_some() {
        let new_rules: Vec<_> = differences
            .iter()
            .filter(|one| !adoption.new_tables.contains(&one.key.relation))
            .cloned()
            .collect();
        findings.splice(
            ..0,
            obstacles::in_rows(schema, &expected, &found, &new_rules),
        );
    }

    let until_removal = |(key, _): &(FactKey, String)| {
        InstallEffect::Replace.of(key, "until the module is removed".to_owned())
    };
    superseded.facts.retain(|(key, definition)| {
        !superseded::stays_on_closed_table(key, definition, &adoption.before)
    });
    findings.extend(superseded.facts.iter().map(until_removal));

    findings.extend(new_schemas);
    for (key, _) in expected.of_kind(ObjectKind::SchemaGrant) {
        if gets_usage && found.get(key).is_none() {
            let detail = "with USAGE on the schema, the role can also use your objects in it on which it has privileges";
            findings.push(InstallEffect::Add.of(key, detail.to_owned()));
        }
    }
    findings.extend(differences.into_iter().map(|difference| {
        let effect = if difference.actual.is_some() {
            InstallEffect::Replace
        } else {
            InstallEffect::Add
        };

        // Omit the definition of a function or view, which is too long for the column `detail`.
        let definition = match difference.key.kind {
            ObjectKind::Function | ObjectKind::View => String::new(),
            _ => difference.expected.unwrap_or_default(),
        };
        effect.of(&difference.key, definition)
    }));

    findings.sort_by_key(|finding| match finding.effect {
        InstallEffect::Stop(_) => 0,
        InstallEffect::Warn | InstallEffect::Overwrite => 1,
        InstallEffect::Omit | InstallEffect::Replace | InstallEffect::Add => 2,
    });
    findings
}
