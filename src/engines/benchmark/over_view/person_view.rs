//! Finds the view that a benchmark reads, from the definitions of `<name>_source` and
//! `<name>_consents`. They follow renames and survive dumps.

use crate::attachment::table::Table;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::options;
use crate::error::{self, ErrorReport, benchmark as errors};
use crate::pg::catalog::{lookup, quote_ident};
use crate::pg::query;
use crate::pg::trees::projection::Projection;

/// The view that was passed as `target`, and the numbers of its columns that the benchmark reads.
pub struct PersonView {
    pub view: Table,
    pub subject: i16,
    /// With a period, the view has one row for each person and period.
    pub period: Option<i16>,
    pub consent: Vec<i16>,
    /// The columns of the value and of the dimensions.
    pub values: Vec<i16>,
}

impl PersonView {
    /// Returns `None` unless `benchmark_table()` created the benchmark over a view. Acquires no lock.
    pub fn of(name: &BenchmarkName) -> Option<PersonView> {
        let own_view = name.own_consent_view()?;
        let answers = Projection::of_view(own_view).filter(|found| lookup::is_view(found.table))?;
        let consent = name.consent().filter(|consent| consent.is_in_source_row)?;

        let view = Table::of(answers.table)?;
        let enabled = answers.outputs.iter().find(|one| one.name == "enabled")?;
        let values = consent.source_inputs.columns_of(view.oid)?;
        let values = values
            .iter()
            .map(|one| lookup::column_number(view.oid, one));
        let subject = answers.copied_column("user_id")?;
        Some(PersonView {
            subject,
            period: options::period(name).and_then(|one| lookup::column_number(view.oid, &one)),
            consent: enabled.inputs.clone(),
            values: values.flatten().collect(),
            view,
        })
    }

    /// Reads the whole view. Call it as the view's owner. EXISTS would make the planner choose a
    /// plan with a fast start, which can be quadratic if nobody is repeated.
    pub fn has_repeated_people(&self) -> bool {
        let search = self.repeated_people();
        query::is_true(
            &format!("SELECT count(*) > 0 FROM ({search}) AS repeated"),
            &[],
        )
    }

    pub fn repeated_people_error(&self) -> ErrorReport {
        errors::several_rows(&self.view.name.to_string(), &self.repeated_people())
    }

    fn repeated_people(&self) -> String {
        let id = lookup::column_name(self.view.oid, self.subject).map(|id| quote_ident(&id));
        let id =
            id.unwrap_or_else(|| error::raise(error::undefined_relation(self.view.oid.into())));
        let view = &self.view.name;
        let period = self
            .period
            .and_then(|one| lookup::column_name(self.view.oid, one));
        let period = period.map_or(String::new(), |name| format!(", {}", quote_ident(&name)));
        format!("SELECT {id} FROM {view} GROUP BY 1{period} HAVING count({id}) > 1")
    }
}
