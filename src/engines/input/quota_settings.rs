//! The settings of the daily quotas, such as `community_core.quota_posts`. Only superusers can
//! change them, so that members cannot raise their own limits.

use crate::error;
use pgrx::guc::{GucContext, GucFlags, GucRegistry, GucSetting};
use std::ffi::CStr;

const PREFIX: &str = "community_core.quota_";
const DISABLED: i32 = -1;

static IS_ENFORCED: GucSetting<bool> = GucSetting::<bool>::new(true);

struct QuotaSetting {
    setting: &'static CStr,
    description: &'static CStr,
    limit: GucSetting<i32>,
}

const fn quota(setting: &'static CStr, limit: i32, description: &'static CStr) -> QuotaSetting {
    QuotaSetting {
        setting,
        description,
        limit: GucSetting::<i32>::new(limit),
    }
}

static QUOTAS: [QuotaSetting; 8] = [
    quota(c"community_core.quota_posts", 500, c"Maximum posts that one member may add to a module in a day."),
    quota(c"community_core.quota_replies", 2000, c"Maximum replies, answers and comments that one member may add to a module in a day."),
    quota(c"community_core.quota_messages", 2000, c"Maximum messages that one member may add to a module in a day."),
    quota(c"community_core.quota_reports", 200, c"Maximum reports that one member may add to a module in a day."),
    quota(c"community_core.quota_invitations", 500, c"Maximum invitations, connection requests and conversations that one member may add to a module in a day."),
    quota(c"community_core.quota_groups", 50, c"Maximum spaces or organizations that one member may add to a module in a day."),
    quota(c"community_core.quota_listings", 500, c"Maximum listings, such as events, workshops and tags, that one member may add to a module in a day."),
    quota(c"community_core.quota_payments", 200, c"Maximum bounties, donations and pledges that one member may add to a module in a day."),
];

impl QuotaSetting {
    fn name(&self) -> &'static str {
        self.setting
            .to_str()
            .unwrap_or_default()
            .trim_start_matches(PREFIX)
    }
}

pub fn register() {
    GucRegistry::define_bool_guc(
        c"community_core.quotas",
        c"Enforces the daily quotas of members.",
        c"Superusers only. Each quota also has a setting of its own.",
        &IS_ENFORCED,
        GucContext::Suset,
        GucFlags::default(),
    );

    for quota in &QUOTAS {
        GucRegistry::define_int_guc(
            quota.setting,
            quota.description,
            c"Superusers only. -1 disables the quota.",
            &quota.limit,
            DISABLED,
            i32::MAX,
            GucContext::Suset,
            GucFlags::default(),
        );
    }
}

/// Returns how many rows a member may insert per day, or `None` if this quota is -1 or
/// `community_core.quotas` is off. Raises 22023 for an unknown name.
pub fn limit(name: &str) -> Option<i32> {
    let Some(quota) = QUOTAS.iter().find(|quota| quota.name() == name) else {
        let known: Vec<_> = QUOTAS.iter().map(QuotaSetting::name).collect();
        error::raise(error::unknown_setting(name, &known.join(", ")));
    };
    let limit = quota.limit.get();
    (limit != DISABLED && IS_ENFORCED.get()).then_some(limit)
}
