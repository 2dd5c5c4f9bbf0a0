//! Builds and parses the names of lanes. An audit log's hash chain can be split into several lanes,
//! so that transactions can commit concurrently. Each is stored as a chain of its own. Contains no
//! calls to PostgreSQL.
//!
//! Lane 1 of the chain `orders` is `orders`, and lane 2 is `~lane 2 of orders`. If a chain's own
//! name looks like that of a lane, its first lane is escaped as `~lane 1 of <chain>`. So no two
//! chains share a lane.

pub const MAX_LANES: u8 = 64;

pub fn name(chain: &str, lane: u8) -> String {
    match lane {
        1 if parse(chain).is_none() => chain.to_owned(),
        _ => format!("~lane {lane} of {chain}"),
    }
}

/// Splits `~lane 2 of orders` into `("orders", 2)`, and `orders` into `("orders", 1)`.
pub fn split(name: &str) -> (&str, u8) {
    parse(name).unwrap_or((name, 1))
}

/// Returns the names of all 64 possible lanes of `chain`. Always includes `chain` itself, so that a
/// user who passes `~lane 2 of orders` as a chain name selects that lane of `orders`.
pub fn with_lanes(chain: &str) -> Vec<String> {
    let mut names: Vec<_> = (1..=MAX_LANES).map(|lane| name(chain, lane)).collect();
    if names[0] != chain {
        names.push(chain.to_owned());
    }
    names
}

fn parse(name: &str) -> Option<(&str, u8)> {
    let first = prefix(name)?;
    // `~lane 1 of` is an escape only if it leads to the name of a higher lane, as in
    // `~lane 1 of ~lane 2 of a`. So return `None` for `~lane 1 of a`, an ordinary chain name.
    let mut inner = first;
    while inner.1 == 1 {
        inner = prefix(inner.0)?;
    }
    Some(first)
}

fn prefix(name: &str) -> Option<(&str, u8)> {
    let (digits, chain) = name.strip_prefix("~lane ")?.split_once(" of ")?;
    let lane: u8 = digits.parse().ok()?;
    ((1..=MAX_LANES).contains(&lane) && lane.to_string() == digits).then_some((chain, lane))
}

#[cfg(test)]
mod names_of_lanes {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn a_name_belongs_to_one_lane_of_one_chain(chain in "(~lane [0-3]{1,2} of ){0,3}[a~]{0,2}", lane in 1..=MAX_LANES.min(3)) {
            let named = name(&chain, lane);
            prop_assert_eq!(split(&named), (chain.as_str(), lane));
            let (base, number) = split(&chain);
            prop_assert_eq!(name(base, number), chain);
        }
    }
}
