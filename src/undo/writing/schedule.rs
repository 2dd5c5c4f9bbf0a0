//! Orders the writes of an undo, and combines them into few statements.
//!
//! A *write* changes one row, and is identified by its index. A *group* is the writes that one
//! INSERT, UPDATE or DELETE command can perform. Lower groups go first if they can. An *edge* says
//! that write `first` must not run after write `then`, and is *pending* until that is ensured.
//!
//! This is a topological sort with two ways to break a cycle. If two rows of `seats` swap a unique
//! number, one is first *parked* at a temporary value. If rows of `teams` and `users` reference
//! each other, their commands are merged into one statement.

use crate::undo::model::check_for_interrupts;
use std::collections::{BTreeMap, HashSet};

/// The reason for which one write must not come after another.
#[derive(Clone, Copy, PartialEq)]
pub enum EdgeKind {
    /// A foreign key or a deferrable constraint. PostgreSQL checks it no earlier than the end of
    /// the statement, so both writes may share one.
    AfterStatement,
    /// The first write frees a unique value that the other one takes.
    Unique,
    /// The first write changes a key, and ON UPDATE CASCADE then changes the other write's row.
    Cascade,
}

pub struct Edge {
    pub first: usize,
    pub then: usize,
    pub kind: EdgeKind,
}

pub enum UndoStep {
    /// One statement, as a list of commands, each with writes of one group. Only a cycle needs
    /// several commands.
    Write(Vec<Vec<usize>>),
    /// Moves a row to values that no other row needs, so that rows can swap unique values.
    Park(usize),
}

struct Graph<'a> {
    groups: &'a [usize],
    edges: &'a [Edge],
    is_pending: Vec<bool>,
    /// For each write, the indexes of the edges in which it is `first`.
    leaving: Vec<Vec<usize>>,
    /// For each write, the indexes of the edges in which it is `then`.
    arriving: Vec<Vec<usize>>,
    /// For each write, the number of pending edges in which it is `then`. It can run at 0.
    waits: Vec<usize>,
    is_done: Vec<bool>,
    /// For each group, the unscheduled writes that no longer depend on another write.
    ready: Vec<Vec<usize>>,
    /// For each group, the number of pending edges that lead into it from other groups.
    waits_for_other_groups: Vec<usize>,
}

/// Yields the steps in the order in which they must run. `groups` has the group of each write, and
/// `can_park` says whether a write has temporary values available.
pub fn steps<'a>(
    groups: &'a [usize],
    edges: &'a [Edge],
    can_park: impl Fn(usize) -> bool + 'a,
) -> impl Iterator<Item = UndoStep> + 'a {
    let mut graph = Graph::new(groups, edges);
    std::iter::from_fn(move || {
        let statement = graph.next_group().map(|group| graph.take_ready(group));
        statement
            .or_else(|| graph.park(&can_park))
            .or_else(|| graph.merge_cycles())
    })
}

/// Returns the writes in `first`, and all that must not run before them.
pub fn with_dependents<'a>(
    mut first: Vec<usize>,
    edges: impl Iterator<Item = &'a Edge>,
) -> HashSet<usize> {
    let mut found = HashSet::new();
    if first.is_empty() {
        return found;
    }

    let mut dependents = BTreeMap::<usize, Vec<usize>>::new();
    for edge in edges {
        dependents.entry(edge.first).or_default().push(edge.then);
    }
    while let Some(write) = first.pop() {
        check_for_interrupts();
        found.insert(write);
        first.extend(dependents.remove(&write).unwrap_or_default());
    }
    found
}

impl<'a> Graph<'a> {
    fn new(groups: &'a [usize], edges: &'a [Edge]) -> Graph<'a> {
        let writes = groups.len();
        let group_count = groups.iter().max().map_or(0, |last| last + 1);
        let mut graph = Graph {
            groups,
            edges,
            is_pending: vec![true; edges.len()],
            leaving: vec![Vec::new(); writes],
            arriving: vec![Vec::new(); writes],
            waits: vec![0; writes],
            is_done: vec![false; writes],
            ready: vec![Vec::new(); group_count],
            waits_for_other_groups: vec![0; group_count],
        };

        for (number, &Edge { first, then, .. }) in edges.iter().enumerate() {
            check_for_interrupts();
            graph.leaving[first].push(number);
            graph.arriving[then].push(number);
            graph.waits[then] += 1;
            graph.waits_for_other_groups[groups[then]] +=
                usize::from(groups[first] != groups[then]);
        }
        for write in (0..writes).filter(|write| graph.waits[*write] == 0) {
            graph.ready[groups[write]].push(write);
        }
        graph
    }

    /// Returns the lowest group with a write that can run. Prefers a group that depends on no
    /// other, since it is less likely to need a second statement.
    fn next_group(&self) -> Option<usize> {
        let ready = (0..self.ready.len()).filter(|group| !self.ready[*group].is_empty());
        ready.min_by_key(|group| self.waits_for_other_groups[*group] > 0)
    }

    fn take_ready(&mut self, group: usize) -> UndoStep {
        let mut writes = Vec::new();
        while !self.ready[group].is_empty() {
            for write in std::mem::take(&mut self.ready[group]) {
                self.is_done[write] = true;
                self.satisfy_edges(write, |kind| kind == EdgeKind::AfterStatement);
                writes.push(write);
            }
        }
        for &write in &writes {
            self.satisfy_edges(write, |_| true);
        }
        UndoStep::Write(vec![writes])
    }

    fn satisfy_edges(&mut self, write: usize, is_met: impl Fn(EdgeKind) -> bool) {
        check_for_interrupts();
        for &number in &self.leaving[write] {
            let Edge { then, kind, .. } = self.edges[number];
            if !is_met(kind) || !self.is_pending[number] {
                continue;
            }
            self.is_pending[number] = false;
            let group = self.groups[then];
            self.waits[then] -= 1;
            self.waits_for_other_groups[group] -= usize::from(self.groups[write] != group);
            if self.waits[then] == 0 && !self.is_done[then] {
                self.ready[group].push(then);
            }
        }
    }

    fn park(&mut self, can_park: impl Fn(usize) -> bool) -> Option<UndoStep> {
        let cycles = self.cycles(|kind| kind == EdgeKind::Unique);
        let write = cycles.into_iter().find(|write| can_park(*write))?;
        self.satisfy_edges(write, |kind| kind == EdgeKind::Unique);
        Some(UndoStep::Park(write))
    }

    /// Puts the writes of all cycles into one statement. Its commands are ordered so that a write
    /// still follows the one that frees its unique value. Returns `None` if no cycle is left.
    fn merge_cycles(&mut self) -> Option<UndoStep> {
        let mut remaining = self.cycles(|_| true);
        let mut commands = Vec::new();
        for &write in &remaining {
            self.is_done[write] = true;
        }

        while !remaining.is_empty() {
            let blocks = |edge: &usize| {
                self.is_pending[*edge] && self.edges[*edge].kind != EdgeKind::AfterStatement
            };
            let mut free;
            (remaining, free) = remaining
                .into_iter()
                .partition(|write| self.arriving[*write].iter().any(blocks));
            // If all remaining writes block each other, no valid order exists. Run them anyway, so
            // that PostgreSQL reports the violated constraint.
            if free.is_empty() {
                free = std::mem::take(&mut remaining);
            }

            let mut by_group = BTreeMap::<usize, Vec<usize>>::new();
            for write in free {
                self.satisfy_edges(write, |_| true);
                by_group.entry(self.groups[write]).or_default().push(write);
            }
            commands.extend(by_group.into_values());
        }
        (!commands.is_empty()).then_some(UndoStep::Write(commands))
    }

    /// Returns the writes on cycles, and on paths between cycles. Considers only the pending edges
    /// whose kind `counts` accepts.
    fn cycles(&self, counts: impl Fn(EdgeKind) -> bool) -> Vec<usize> {
        let is_kept = |edge: &&usize| self.is_pending[**edge] && counts(self.edges[**edge].kind);
        let count = |edges: &Vec<usize>| edges.iter().filter(is_kept).count();
        let [mut ins, mut outs] =
            [&self.arriving, &self.leaving].map(|all| all.iter().map(count).collect::<Vec<_>>());

        // Repeatedly remove the writes that lack an incoming or an outgoing edge, and so are on no
        // cycle.
        let mut is_left = vec![true; self.groups.len()];
        let mut to_check = Vec::from_iter(0..self.groups.len());
        while let Some(write) = to_check.pop() {
            check_for_interrupts();
            if ins[write] > 0 && outs[write] > 0 || !is_left[write] {
                continue;
            }
            is_left[write] = false;
            for &edge in self.leaving[write].iter().filter(is_kept) {
                ins[self.edges[edge].then] -= 1;
                to_check.push(self.edges[edge].then);
            }
            for &edge in self.arriving[write].iter().filter(is_kept) {
                outs[self.edges[edge].first] -= 1;
                to_check.push(self.edges[edge].first);
            }
        }
        (0..is_left.len()).filter(|write| is_left[*write]).collect()
    }
}
