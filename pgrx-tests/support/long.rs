//! Chooses between the short forms of the tests and the long ones, which `make test-long` runs before a release.

pub fn is_long() -> bool {
    std::env::var("COMMUNITY_CORE_LONG").is_ok_and(|value| value == "1")
}

/// Returns the number of rounds, seeds or rows for this run.
pub fn short_or_long<T>(short: T, long: T) -> T {
    if is_long() { long } else { short }
}

/// Returns the releases to load, newest first. A short run takes the previous one and the oldest.
/// A long run takes all, and so also this `version` once that is stored.
pub fn chosen_releases(mut stored: Vec<String>, version: &str) -> Vec<String> {
    stored.sort_by_key(|release| Vec::from_iter(release.split('.').flat_map(str::parse::<u32>)));
    stored.reverse();
    stored.retain(|release| is_long() || release != version);
    stored.drain(short_or_long(1..stored.len() - 1, 0..0));
    stored
}
