//! The confidential columns whose values a module moves to a separate table, because a role that
//! may read a row can read all its columns.

/// A confidential column, such as `webhooks.secret`, whose values the module moves to a column of
/// the same name in the table `store`.
pub struct MovedColumn {
    pub table: &'static str,
    pub column: &'static str,
    pub store: &'static str,
    /// The foreign key from the table that receives the values to the original table's `id`, such
    /// as `webhook_secrets.webhook_id`.
    key: &'static str,
}

pub const MOVED_COLUMNS: [MovedColumn; 7] = [
    MovedColumn {
        table: "community_resources",
        column: "file_url",
        store: "resource_files",
        key: "resource_id",
    },
    MovedColumn {
        table: "linkup_invites",
        column: "explainability",
        store: "linkup_invite_explanations",
        key: "invite_id",
    },
    MovedColumn {
        table: "events",
        column: "meeting_link",
        store: "event_access",
        key: "event_id",
    },
    MovedColumn {
        table: "events",
        column: "recording_url",
        store: "event_access",
        key: "event_id",
    },
    MovedColumn {
        table: "payout_accounts",
        column: "kyc_metadata",
        store: "payout_account_checks",
        key: "payout_account_id",
    },
    MovedColumn {
        table: "webhooks",
        column: "secret",
        store: "webhook_secrets",
        key: "webhook_id",
    },
    MovedColumn {
        table: "workshop_sessions",
        column: "meeting_link",
        store: "workshop_session_links",
        key: "session_id",
    },
];

impl MovedColumn {
    /// Returns the UPDATE with which `remove_module` copies the moved values back to their original
    /// column, for example from `webhook_secrets.secret` to `webhooks.secret`.
    pub fn reversal(&self) -> String {
        format!(
            "UPDATE {0} t SET {1} = s.{1} FROM {2} s WHERE s.{3} = t.id",
            self.table, self.column, self.store, self.key
        )
    }
}
