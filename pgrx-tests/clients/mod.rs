//! Tests of the tables as ORMs, PostgREST and the manual use them.

#[cfg(test)]
mod documents;
mod orms;
mod plans;
mod refusals;
#[cfg(test)]
mod safeupdate;
#[cfg(test)]
mod stackexchange;
mod whole_rows;
