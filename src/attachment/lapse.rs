//! A rule that has ended, although no call ended it. `status()` warns of it.

pub struct Lapse {
    pub object: String,
    pub detail: String,
    /// The call that ends the warning.
    pub hint: String,
}
