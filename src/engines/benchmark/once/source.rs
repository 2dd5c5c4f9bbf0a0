//! Runs the source query of `benchmark_once()`, and keeps the answers of the people who consent.
//! The column `subject` is the person's id.

use super::partition::Respondent;
use crate::engines::benchmark::arithmetic::labels::Label;
use crate::engines::benchmark::arithmetic::statistics::{WIDEST_RANGE, round_finely};
use crate::engines::benchmark::setup::measure::Measure;
use crate::engines::benchmark::setup::series;
use crate::engines::benchmark::setup::source::SourceColumns;
use crate::error::{self, benchmark as errors};
use crate::pg::catalog::quote_ident;
use crate::pg::limited::MemoryGrowth;
use crate::pg::query::{self, Record, Unpinned};
use crate::pg::utf8;
use rustc_hash::FxHashMap;
use std::collections::BTreeMap;

pub const COLUMNS: [&str; 3] = ["subject", "consent", "value"];

#[derive(Default)]
pub struct Answers {
    /// The people of each series, by the series' number in `names`. A source without series has
    /// only the number 0.
    pub series: BTreeMap<u32, Vec<Respondent>>,
    pub names: NameDictionary,
}

/// Encodes dimension values and series, such as `Oslo`, as numbers from 1. The number 0 is NULL.
#[derive(Default)]
pub struct NameDictionary {
    numbers: FxHashMap<Vec<u8>, u32>,
    texts: Vec<String>,
}

impl NameDictionary {
    pub fn text(&self, number: u32) -> Option<&str> {
        Some(&self.texts[number.checked_sub(1)? as usize])
    }

    fn number(&mut self, name: Option<&[u8]>, memory: &mut MemoryGrowth) -> u32 {
        let Some(name) = name else {
            return 0;
        };
        if let Some(number) = self.numbers.get(name) {
            return *number;
        }
        memory.add(4 * name.len() + 512);
        self.texts.push(utf8::from_server(name));
        let number = self.texts.len() as u32;
        self.numbers.insert(name.to_vec(), number);
        number
    }
}

/// Collects the rows of one person at a time, because one row with `consent = false` excludes all
/// of that person's rows.
struct AnswerReader<'a> {
    measure: &'a Measure,
    step: Option<f64>,
    dimensions: usize,
    has_series: bool,
    answers: Answers,
    memory: MemoryGrowth,
    subject: i64,
    refuses: bool,
    /// The current person's consenting rows so far, each with the number of its series.
    rows: Vec<(u32, Respondent)>,
}

/// Runs the source with the caller's privileges and search path. PostgreSQL sorts and numbers the
/// ids, so their type decides which are equal: as `citext`, `Ann` and `ann` are one person.
pub fn read(
    source: &str,
    columns: &SourceColumns,
    dimensions: &[String],
    measure: &Measure,
) -> Answers {
    let has_series = columns.has_series(dimensions);
    let case_insensitive = columns.case_insensitive(source, dimensions);
    let as_text = |name: &str| {
        let column = format!("source.{}", quote_ident(name));
        if !case_insensitive.contains(&name) {
            return format!(", {column}::pg_catalog.text");
        }
        // Give `Oslo` and `oslo` one spelling, so that they form one group, as in GROUP BY.
        format!(
            ", pg_catalog.min({column}::pg_catalog.text COLLATE pg_catalog.\"C\")
               FILTER (WHERE source.consent::boolean) OVER (PARTITION BY {column})"
        )
    };
    let series = if has_series {
        as_text(series::COLUMN)
    } else {
        ", NULL::pg_catalog.text".to_owned()
    };
    let labels: String = dimensions.iter().map(|name| as_text(name)).collect();
    let query = format!(
        "SELECT pg_catalog.dense_rank() OVER (ORDER BY source.subject), source.subject IS NULL, source.consent::boolean,
                {value}{series}{labels}
         FROM (\n{source}\n) AS source ORDER BY source.subject",
        value = measure.as_float("source.value"),
    );

    let mut reader = AnswerReader {
        measure,
        step: measure.step(),
        dimensions: dimensions.len(),
        has_series,
        answers: Answers::default(),
        memory: MemoryGrowth::default(),
        subject: 0,
        refuses: false,
        rows: Vec::new(),
    };
    query::for_each(Unpinned(&query), &[], |row| reader.add(row));
    reader.finish_subject();
    reader.answers
}

impl AnswerReader<'_> {
    fn add(&mut self, row: &Record) {
        let subject = row.value(1);
        if subject != self.subject {
            self.finish_subject();
            self.subject = subject;
        }

        let consent = row.get(3);
        self.refuses |= consent == Some(false);
        let (Some(true), Some(value)) = (consent, row.get::<f64>(4)) else {
            return;
        };
        if row.value(2) {
            error::raise(errors::null_in_source("subject"));
        }

        self.memory.add(size_of::<(u32, Respondent)>());
        let names = &mut self.answers.names;
        let series = names.number(row.bytes(5), &mut self.memory);
        let mut label = Label::default();
        for (index, number) in label.iter_mut().enumerate().take(self.dimensions) {
            *number = names.number(row.bytes(6 + index), &mut self.memory);
        }
        let person = Respondent {
            value,
            bucket: round_finely(value, self.step, 2),
            label,
        };
        self.rows.push((series, person));
    }

    fn finish_subject(&mut self) {
        if std::mem::take(&mut self.refuses) {
            self.rows.clear();
        }

        self.rows.sort_unstable_by_key(|(series, _)| *series);
        let mut previous = None;
        for (series, person) in self.rows.drain(..) {
            let (minimum, maximum) = self.measure.range.unwrap_or(WIDEST_RANGE);
            if !(minimum..=maximum).contains(&person.value) {
                error::raise(errors::values_outside_range(minimum, maximum));
            }
            if self.has_series && series == 0 {
                error::raise(errors::null_in_source(series::COLUMN));
            }
            if previous.replace(series) == Some(series) {
                error::raise(errors::several_answers());
            }
            self.answers.series.entry(series).or_default().push(person);
        }
    }
}
