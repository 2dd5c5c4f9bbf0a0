//! A row of the verifier's result.

use super::chain::Finding;

pub struct Fault {
    pub log: String,
    pub chain: Option<String>,
    pub finding: Finding,
}

impl Fault {
    pub fn of_log(log: String, fault: &'static str, detail: &str) -> Fault {
        let finding = Finding {
            sequence: None,
            entry: None,
            fault,
            detail: detail.to_owned(),
        };
        Fault {
            log,
            chain: None,
            finding,
        }
    }

    pub fn in_chain(mut self, chain: &str) -> Fault {
        self.chain = Some(chain.to_owned());
        self
    }

    pub fn at(mut self, sequence: Option<i64>, entry: Option<String>) -> Fault {
        (self.finding.sequence, self.finding.entry) = (sequence, entry);
        self
    }
}
