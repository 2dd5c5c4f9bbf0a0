//! Orders steps between states so that each begins where the previous one ended: an Eulerian trail,
//! found by Hierholzer's algorithm. The states are versions of a row, and the steps are its
//! changes. Contains no calls to PostgreSQL.

use std::collections::{BTreeMap, VecDeque};

/// Returns the indexes of the `[from, to]` steps in a connected order, if there is one: `[1, 0]`
/// for `[[b, c], [a, b]]`. Prefers the given order.
pub fn find<S: Ord + Copy>(steps: &[[S; 2]]) -> Option<Vec<usize>> {
    let mut leaving = BTreeMap::<S, VecDeque<usize>>::new();
    let mut surplus = BTreeMap::<S, i64>::new();
    for (index, [from, to]) in steps.iter().enumerate() {
        leaving.entry(*from).or_default().push_back(index);
        *surplus.entry(*from).or_default() += 1;
        *surplus.entry(*to).or_default() -= 1;
    }

    let forced = surplus
        .iter()
        .find(|(_, more)| **more > 0)
        .map(|(state, _)| *state);
    let start = forced.unwrap_or(steps.first()?[0]);

    let mut path = Vec::<usize>::new();
    let mut order = Vec::new();
    loop {
        let state = path.last().map_or(start, |last| steps[*last][1]);
        match leaving.get_mut(&state).and_then(VecDeque::pop_front) {
            Some(next) => path.push(next),
            None if path.is_empty() => break,
            None => order.extend(path.pop()),
        }
    }
    order.reverse();

    let is_linked = order
        .windows(2)
        .all(|pair| steps[pair[0]][1] == steps[pair[1]][0]);
    (is_linked && order.len() == steps.len()).then_some(order)
}

#[cfg(test)]
mod trails {
    use super::find;

    #[test]
    fn a_detour_comes_before_the_last_step() {
        assert_eq!(
            find(&[[1, 3], [2, 1], [1, 2], [0, 1]]),
            Some(vec![3, 2, 1, 0])
        );
    }

    #[test]
    fn a_round_trip_keeps_its_order() {
        assert_eq!(find(&[[2, 1], [1, 2]]), Some(vec![0, 1]));
    }

    #[test]
    fn steps_with_a_gap_or_a_fork_have_no_order() {
        assert_eq!(find(&[[0, 1], [2, 3]]), None);
        assert_eq!(find(&[[0, 1], [0, 2]]), None);
    }
}
