//! Follows one attachment through the statements of a transaction.

use super::attachment::{Attachment, Engine, items, text};
use super::detach::{clean_up, detach};
use super::resolver::{Memory, Uses};
use super::{benchmark, check, names, pair, partitions};
use crate::error::{self, ddl as errors};
use crate::pg::catalog::{quote_ident, run};
use crate::pg::ddl_command::{Action, Command, Target};
use crate::pg::keeper::as_owner;
use crate::pg::lookup::{self, Name};
use crate::pg::{alter, call};
use pgrx::pg_sys::Oid;

/// The change to an engine's rows that its triggers did not see.
#[derive(Clone, Copy, PartialEq, PartialOrd, Eq, Ord)]
pub enum Unseen {
    Nothing,
    Types,
    Values,
}

#[derive(Clone)]
pub struct Watch {
    /// The attachment before the first statement. A refusal rolls back to it, so hints use its names.
    first: Attachment,
    /// The damage that it had then, which refuses no migration.
    tolerated: Damage,
    /// The attachment whose names `memory` resolves: `first`, or the result of a later create call.
    base: Attachment,
    memory: Memory,
    pub last: Attachment,
    uses: Uses,
    /// The columns that `base` used.
    base_columns: Vec<(Oid, i16)>,
    partitions: Vec<Oid>,
    source: Vec<benchmark::SourceColumn>,
    source_partitions: Vec<Oid>,
    pub unseen: Unseen,
    /// The table was dropped with the attachment on it.
    is_dropped: bool,
    /// The parts that CASCADE has removed.
    detached: Vec<Attachment>,
}

/// The numbers of missing objects and of all problems. The first weighs more: a missing object hides other problems.
type Damage = (usize, usize);

/// Returns the problems of all parts, each with its part's number.
fn problems(attachment: &Attachment) -> (Damage, Vec<(usize, String)>) {
    let parts = attachment.parts().into_iter().enumerate();
    let all = Vec::from_iter(parts.flat_map(|(i, part)| {
        check::problems(&part, None)
            .into_iter()
            .map(move |problem| (i, problem))
    }));
    let missing = if all.is_empty() {
        0
    } else {
        names::missing(attachment).len()
    };
    ((missing, all.len()), all)
}

pub fn refuse(part: &Attachment, problem: &str) -> ! {
    let report = match part.engine {
        Engine::Benchmark => errors::breaks_benchmark,
        _ => errors::breaks,
    };
    error::raise(report(&part.title(), problem, &part.undo()))
}

impl Watch {
    pub fn new(now: Attachment) -> Watch {
        let mut memory = Memory::default();
        let source = benchmark::source_columns(&now);
        let uses = names::follow(&now, &now, &mut memory).1;
        Watch {
            tolerated: problems(&now).0,
            source_partitions: benchmark::source_partitions(&source),
            source,
            base_columns: uses.columns.clone(),
            uses,
            memory,
            partitions: lookup::partitions(now.table),
            first: now.clone(),
            base: now.clone(),
            last: now,
            unseen: Unseen::Nothing,
            is_dropped: false,
            detached: Vec::new(),
        }
    }

    /// Starts anew from a spec that a create call has written since the last statement.
    pub fn resume(&mut self, now: Attachment) {
        if now.triggers != self.last.triggers {
            let fresh = Watch::new(now);
            *self = Watch {
                first: self.first.clone(),
                tolerated: self.tolerated.min(fresh.tolerated),
                unseen: self.unseen,
                detached: self.detached.clone(),
                ..fresh
            };
        }
    }

    /// Checks whether an object that takes a vacant name would matter.
    pub fn has_vacant_names(&self) -> bool {
        self.last.spec != self.base.spec || !self.uses.missing.is_empty()
    }

    /// Brings the triggers up to date after a statement that changed `relations`.
    pub fn follow(&mut self, command: &Command, relations: &[Oid]) {
        let Some(mut now) = self.last.reload() else {
            self.is_dropped = Name::of(self.last.table).is_none();
            if self.is_dropped {
                self.last.parts().iter().for_each(clean_up);
            }
            return;
        };
        self.move_side_tables(&now);
        let (spec, uses) = names::follow(&self.base, &now, &mut self.memory);
        let is_changed = spec != now.spec;
        now.spec = spec;
        if command.action == Action::Cascade && uses.missing.len() > self.uses.missing.len() {
            if now.engine == Engine::Benchmark {
                // It keeps its memory and its other triggers for a later `create_benchmark`.
                self.tolerated = (usize::MAX, 0);
                self.source.clear();
                return pgrx::notice!("drop cascades to the {}: it publishes nothing", now.title());
            }
            // `last` stays, so the next statement resumes from the counters that are left.
            return self.detached.extend(detach(now));
        }
        if now.engine == Engine::CounterParent
            && items(&now.spec["children"]).is_empty()
            && self.uses.relations.len() > uses.relations.len()
        {
            return partitions::drop_triggers(&now);
        }
        self.note_columns(command, relations, &uses);
        if is_changed {
            partitions::write(&now);
        }
        self.follow_partitions(&now, command, relations);
        if now.engine == Engine::Benchmark {
            benchmark::follow(&self.last, &now);
            benchmark::announce_label(&now, command);
            let present = benchmark::source_partitions(&self.source);
            if self
                .source_partitions
                .iter()
                .any(|one| !present.contains(one))
            {
                self.unseen = Unseen::Values;
            }
            self.source_partitions = present;
        }

        self.uses = uses;
        self.last = now.reload().unwrap_or(now);
    }

    /// Side tables have the owner and the schema of their table.
    fn move_side_tables(&self, now: &Attachment) {
        let sides = || {
            items(&now.spec["side_tables"])
                .iter()
                .map(|side| Name::new(&self.last.name.schema, text(side)))
        };
        let is_own = |side: &Oid| lookup::owner(*side) == Some(self.last.owner);
        if now.owner != self.last.owner {
            let mut parts =
                Vec::from_iter(sides().filter_map(|side| side.find_table()).filter(is_own));
            if now.engine == Engine::Benchmark && now.spec["holds"] == "consent" {
                parts.extend(benchmark::owned_parts(&self.last));
            }
            parts
                .into_iter()
                .for_each(|part| alter::set_owner(part, now.owner));
        }
        if now.name.schema != self.last.name.schema && now.engine != Engine::Benchmark {
            for side in sides().filter(|side| side.find_table().filter(is_own).is_some()) {
                run(&format!(
                    "ALTER TABLE {side} SET SCHEMA {}",
                    quote_ident(&now.name.schema)
                ));
            }
        }
    }

    fn note_columns(&mut self, command: &Command, relations: &[Oid], uses: &Uses) {
        let is_used = |name: &String| match command.targets.first() {
            Some(Target::Relation(table)) => lookup::column_number(*table, name)
                .is_some_and(|number| uses.columns.contains(&(*table, number))),
            _ => false,
        };
        // Benchmarks store labels as text. In a filter, a vacant label may have passed to another value,
        // and a cast to text sees the new label.
        let is_relabelled = matches!(command.action, Action::RenameLabel(_))
            && match self.last.engine {
                Engine::Benchmark => uses.relations.iter().any(|used| relations.contains(used)),
                Engine::Counter => {
                    self.has_vacant_names()
                        || uses.expressions.iter().any(|sql| sql.contains(")::text"))
                }
                _ => false,
            };
        if uses.columns != self.uses.columns
            || command.rewritten.iter().any(is_used)
            || is_relabelled
        {
            self.unseen = Unseen::Values;
        } else if command.retyped.iter().any(is_used) {
            self.unseen = self.unseen.max(Unseen::Types);
        }
    }

    fn follow_partitions(&mut self, now: &Attachment, command: &Command, relations: &[Oid]) {
        let present = lookup::partitions(now.table);
        for partition in self
            .partitions
            .iter()
            .filter(|partition| !present.contains(partition))
        {
            partitions::release(now, *partition);
        }
        for partition in &present {
            if !self.partitions.contains(partition) {
                partitions::equip(now, *partition);
            } else if now.owner != self.last.owner {
                partitions::adopt(now, *partition);
            } else if command.action == Action::Rename
                && now.engine.is_copied()
                && (relations.contains(partition) || now.name != self.last.name)
            {
                partitions::write_on(now, *partition);
            }
        }
        if present != self.partitions && command.action != Action::CreateTable {
            self.unseen = Unseen::Values;
        }
        self.partitions = present;
    }

    /// Returns a part that the transaction has broken, and its problem.
    pub fn new_problem(&self) -> Option<(Attachment, String)> {
        let now = self.last.reload()?;
        let (damage, problems) = problems(&now);
        let (part, problem) = problems.last().filter(|_| damage > self.tolerated)?;
        let (first, present) = (self.first.parts(), now.parts());
        let parts = if first.len() == present.len() {
            first
        } else {
            present
        };
        Some((parts.get(*part)?.clone(), problem.clone()))
    }

    /// Refuses a table that took the name of one of the attachment's tables and lacks its engine. `renamed` are the tables that
    /// the transaction renamed: a table that is dropped and created again is no copy.
    pub fn refuse_swap(&self, renamed: &[Oid]) {
        if let Some(column) = self
            .source
            .iter()
            .find_map(benchmark::SourceColumn::replaced)
            && self.last.reload().is_some_and(|now| {
                now.triggers == self.last.triggers && now.name.schema == self.first.name.schema
            })
        {
            refuse(
                &self.first,
                &format!("its source still reads the former {column}"),
            );
        }
        for part in &self.detached {
            let is_back = || {
                Attachment::on(&[part.table])
                    .iter()
                    .flat_map(Attachment::parts)
                    .any(|other| other.title() == part.title())
            };
            let successor = names::uses(part)
                .relations
                .into_iter()
                .find(|used| renamed.contains(used));
            if let Some(name) = successor.and_then(Name::of)
                && lookup::is_table(part.table)
                && !is_back()
            {
                refuse(part, &format!("another table took the name {name}"));
            }
        }
        let Some(successor) = self
            .first
            .name
            .find_table()
            .filter(|table| *table != self.first.table)
        else {
            return;
        };
        let is_swap = match self.is_dropped {
            true => renamed.contains(&successor) || self.last.name != self.first.name,
            false => self.last.reload().is_some(),
        };
        let is_same = |other: &Attachment| other.triggers[0].name == self.first.triggers[0].name;
        if is_swap
            && !Attachment::on(&[successor]).iter().any(is_same)
            && let Some(part) = self.first.parts().first()
        {
            refuse(
                part,
                &format!("another table took the name {}", self.first.name),
            );
        }
    }

    /// Returns the attachment if it is a pair whose names now stand for other columns.
    pub fn replaced_pair(&self) -> Option<Attachment> {
        (self.last.engine == Engine::Pair && self.uses.columns != self.base_columns)
            .then(|| self.last.reload())?
    }

    /// Gives replaced columns of a pair their order and constraints. Only at the commit are they sure to be filled.
    pub fn order_pair(&self) {
        if let Some(now) = self.replaced_pair()
            && let Err(problem) = pair::order(&now, &self.base_columns)
        {
            refuse(&self.first, &problem);
        }
    }

    /// Has the engine correct its figures. `done` lists the parents and benchmarks that are correct already.
    pub fn catch_up(&mut self, done: &mut Vec<Name>) {
        let unseen = std::mem::replace(&mut self.unseen, Unseen::Nothing);
        let Some(now) = self
            .last
            .reload()
            .filter(|now| names::missing(now).is_empty())
        else {
            return;
        };
        let parent = |counter: &serde_json::Value| Name::parse(text(&counter["parent"]));
        let outdated = match now.engine {
            Engine::Counter => items(&now.spec["counters"])
                .iter()
                .filter_map(parent)
                .collect(),
            Engine::CounterParent => vec![now.name.clone()],
            Engine::Benchmark if unseen == Unseen::Values => vec![now.other("schema", "name")],
            Engine::Choice => {
                let arguments = [now.table.into(), (unseen == Unseen::Values).into()];
                as_owner(now.owner, || {
                    call::extension_function("rebuild_mutual_choice", &arguments)
                });
                return;
            }
            _ => return,
        };
        for name in outdated {
            if done.contains(&name) {
                continue;
            }
            if now.engine == Engine::Benchmark {
                benchmark::refresh(&now);
            } else {
                as_owner(now.owner, || {
                    call::extension_function(
                        "recount_counters",
                        &[name.find().into(), i64::MAX.into()],
                    )
                });
            }
            done.push(name);
        }
    }
}
