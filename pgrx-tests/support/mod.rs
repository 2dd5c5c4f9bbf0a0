//! Helpers that the tests share.

#[cfg(test)]
pub mod client;
#[cfg(test)]
pub mod cluster;
pub mod matrix;
#[cfg(test)]
pub mod pages;
#[cfg(test)]
mod pool;
#[cfg(test)]
pub mod populated;
pub mod request;
#[cfg(test)]
mod scripts;
#[cfg(test)]
mod sessions;
#[cfg(test)]
pub mod stored;
