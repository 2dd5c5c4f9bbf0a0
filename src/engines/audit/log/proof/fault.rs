//! Faults: the verification failures that `verify_audit()` returns, one per row.
//! docs/details/audit-logs.md explains each kind.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultKind {
    Changed,
    Shape,
    UnknownChain,
    Missing,
    Unsealed,
    InventedTime,
    Erased,
    MissingSeal,
    BrokenLink,
    Truncated,
    MissingHead,
    BrokenHead,
    Checkpoint,
    Cut,
    Protection,
    Unreadable,
}

impl FaultKind {
    /// Returns the value of the result column `fault`. The auditor's script `verify_export.py` uses
    /// the same names.
    pub fn name(self) -> &'static str {
        match self {
            FaultKind::Changed => "changed",
            FaultKind::Shape => "shape",
            FaultKind::UnknownChain => "unknown chain",
            FaultKind::Missing => "missing",
            FaultKind::Unsealed => "unsealed",
            FaultKind::InventedTime => "invented time",
            FaultKind::Erased => "erased",
            FaultKind::MissingSeal => "missing seal",
            FaultKind::BrokenLink => "broken link",
            FaultKind::Truncated => "truncated",
            FaultKind::MissingHead => "missing head",
            FaultKind::BrokenHead => "broken head",
            FaultKind::Checkpoint => "checkpoint",
            FaultKind::Cut => "cut",
            FaultKind::Protection => "protection",
            FaultKind::Unreadable => "unreadable",
        }
    }
}

#[derive(Debug, PartialEq, Eq)]
pub struct ChainFault {
    pub sequence: Option<i64>,
    pub entry: Option<String>,
    pub fault: FaultKind,
    pub detail: String,
}

pub struct Fault {
    pub log: String,
    pub chain: Option<String>,
    pub finding: ChainFault,
}

/// The result columns of `verify_audit()`: log, chain, sequence, entry, fault and detail.
pub type FaultRow = (
    String,
    Option<String>,
    Option<i64>,
    Option<String>,
    &'static str,
    String,
);

impl Fault {
    pub fn of_log(log: String, fault: FaultKind, detail: &str) -> Fault {
        let finding = ChainFault {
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
        self.finding.sequence = sequence;
        self.finding.entry = entry;
        self
    }

    pub fn into_row(self) -> FaultRow {
        let ChainFault {
            sequence,
            entry,
            fault,
            detail,
        } = self.finding;
        (self.log, self.chain, sequence, entry, fault.name(), detail)
    }
}
