//! Selects the transactions that a call undoes, and reads what stays the same in all its attempts.
//!
//! An *entry* is a row of the audit log. Its *context* groups the transactions of a request.

use super::overview::RequestOverview;
use crate::engines::audit::Source;
use crate::engines::audit::layout::EntryLayout;
use crate::error::{self, undo as errors};
use crate::undo::assumed::evidence::Evidence;
use crate::undo::guards;
use crate::undo::model::context::{self, UNDO_CONTEXT};
use crate::undo::model::request::{UndoRequest, UndoSelection};
use crate::undo::planning::arguments::UndoArguments;
use crate::undo::reading::entry_cache::EntryCache;
use crate::undo::reading::{entries, entry_list, log_tables};
use pgrx::pg_sys::Oid;
use std::cell::OnceCell;

pub struct SelectedTransactions<'a> {
    pub request: &'a UndoRequest<'a>,
    pub layout: EntryLayout,
    /// The id of one entry of each transaction, newest first.
    pub entry_ids: Vec<String>,
    /// The context with which the undo's own writes are audited.
    pub context: String,
    pub arguments: UndoArguments,
    pub cache: EntryCache,
    pub overview: RequestOverview,
    /// The first attempt fills it.
    pub evidence: OnceCell<Evidence>,
}

impl<'a> SelectedTransactions<'a> {
    pub fn of(request: &'a UndoRequest<'a>) -> Self {
        let (layout, entry_ids, context) = match request.selection {
            UndoSelection::Entry(entry) => {
                let context = format!("{UNDO_CONTEXT} entry {entry}");
                (layout_of(request.target), vec![entry.to_owned()], context)
            }
            UndoSelection::Entries(list) => {
                let layout = layout_of(request.target);
                let entry_ids = entry_list::last_entries(&layout, list);
                let context = match &entry_ids[..] {
                    [last, .., first] => format!("{UNDO_CONTEXT} entries {first} to {last}"),
                    single => format!("{UNDO_CONTEXT} entry {}", single.concat()),
                };
                (layout, entry_ids, context)
            }
            UndoSelection::Context(context) => {
                let layout = layout_with_context(request.target);
                let entry_ids = entries::of_context(&layout, context);
                (
                    layout,
                    entry_ids,
                    format!("{UNDO_CONTEXT} context {context}"),
                )
            }
        };

        let arguments = UndoArguments::resolve(&layout, request, &entry_ids);
        let cache = EntryCache::new();
        let read_overview =
            || RequestOverview::read(&layout, request, &arguments, &cache, &entry_ids);
        SelectedTransactions {
            overview: context::run_in(&context, read_overview),
            request,
            layout,
            entry_ids,
            context,
            arguments,
            cache,
            evidence: OnceCell::new(),
        }
    }
}

/// Returns the log's columns for an undo by entry.
pub fn layout_of(target: Oid) -> EntryLayout {
    let (log, recording) = guards::open_log(guards::table_of_log(target));
    let layout = entries::layout(log, &recording);
    entries::require_columns(&layout);
    layout
}

/// Returns the log's columns for an undo by context. Raises an error unless all audited tables
/// store the context in the same column, because the undo could otherwise miss transactions.
fn layout_with_context(target: Oid) -> EntryLayout {
    let (log, recording) = guards::open_log(guards::table_of_log(target));
    let column = recording.column_of(&[Source::Context]);
    for table in log_tables::all(&log) {
        let own = table
            .recording
            .as_ref()
            .and_then(|own| own.column_of(&[Source::Context]));
        if own.is_none() || column.is_some() && own != column {
            error::raise(errors::unmapped_context(&log.name(), &table.name));
        }
    }

    let mut layout = entries::layout(log, &recording);
    entries::require_columns(&layout);
    layout.mappings[0].extend(column.map(|name| (name.clone(), Source::Context)));
    layout
}
