//! Tenancy: customers, revenue by month, and the audit trail beside them.

use crate::page::{Action, Page, back_to, html, new_row_id};
use crate::session::{App, Seen, Session};
use askama::Template;
use axum::Form;
use axum::extract::{Path, Query, State};
use serde::Deserialize;
use tokio_postgres::Row;
use uuid::Uuid;

struct Customer {
    id: Uuid,
    name: String,
    company: String,
    revenue: String,
}

struct Month {
    name: String,
    amount: f64,
}

struct Entry {
    id: String,
    action: String,
    table: String,
    who: String,
    change: String,
    at: String,
}

struct Fault {
    entry: String,
    fault: String,
    detail: String,
}

#[derive(Template)]
#[template(path = "tenancy.html")]
struct TenancyPage {
    seen: Seen,
    customers: Vec<Customer>,
    months: Vec<Month>,
    highest: f64,
    is_admin: bool,
    entries: Vec<Entry>,
    /// The verifier's findings, once somebody asked for them.
    faults: Option<Vec<Fault>>,
}

impl TenancyPage {
    fn is_tampered(&self, entry: &Entry) -> bool {
        self.faults.iter().flatten().any(|fault| fault.entry == entry.id)
    }
}

#[derive(Deserialize)]
pub struct Options {
    #[serde(default)]
    verify: bool,
}

pub async fn show(mut session: Session, State(app): State<App>, Query(options): Query<Options>) -> Page {
    let rows = session
        .rows(
            "SELECT id, name, coalesce(company, ''), to_char(total_revenue, 'FM999,999,990.00')
             FROM tenancy.customers WHERE deleted_at IS NULL ORDER BY total_revenue DESC",
            &[],
        )
        .await?;
    let customer = |row: &Row| Customer { id: row.get(0), name: row.get(1), company: row.get(2), revenue: row.get(3) };
    let customers = rows.iter().map(customer).collect();
    let rows = session
        .rows(
            "SELECT to_char(date_trunc('month', date), 'Mon YY'), sum(amount)::float8
             FROM tenancy.revenue GROUP BY date_trunc('month', date) ORDER BY date_trunc('month', date)",
            &[],
        )
        .await?;
    let months: Vec<_> = rows.iter().map(|row| Month { name: row.get(0), amount: row.get(1) }).collect();
    let rows = session
        .rows(
            "SELECT l.action, l.table_name, coalesce(p.full_name, l.role), to_char(l.created_at, 'DD Mon HH24:MI:SS'),
                    coalesce(l.new_data, l.old_data) ->> CASE l.table_name WHEN 'revenue' THEN 'amount' ELSE 'name' END, l.id::text
             FROM tenancy.audit_logs l LEFT JOIN tenancy.profiles p ON p.id = l.user_id
             ORDER BY l.created_at DESC, l.id LIMIT 8",
            &[],
        )
        .await?;
    let entry = |row: &Row| Entry {
        id: row.get(5),
        action: row.get(0),
        table: row.get(1),
        who: row.get(2),
        at: row.get(3),
        change: row.get::<_, Option<String>>(4).unwrap_or_default(),
    };
    let entries = rows.iter().map(entry).collect();
    let is_admin = session.rows("SELECT tenancy.administered_organization_id() IS NOT NULL", &[]).await?[0].get(0);
    let seen = session.finish().await?;
    let (faults, seen) = match options.verify {
        false => (None, seen),
        true => {
            let mut server = app.server().await?;
            let sql = "SELECT entry, fault, coalesce(detail, '') FROM community_core.verify_audit('tenancy.audit_logs')";
            let rows = server.rows(sql, &[]).await?;
            let fault = |row: &Row| Fault {
                entry: row.get::<_, Option<String>>(0).unwrap_or_default(),
                fault: row.get(1),
                detail: row.get(2),
            };
            let action = server.finish().await?.statements;
            (Some(rows.iter().map(fault).collect()), Seen { action, ..seen })
        }
    };
    let highest = months.iter().map(|month| month.amount).fold(1.0, f64::max);
    html(TenancyPage { seen, customers, months, highest, is_admin, entries, faults })
}

#[derive(Deserialize)]
pub struct Revenue {
    token: Uuid,
    customer: Uuid,
    amount: f64,
}

pub async fn add_revenue(mut session: Session, Form(revenue): Form<Revenue>) -> Action {
    let id = new_row_id(revenue.token, &[&revenue.customer.to_string(), &revenue.amount.to_string()]);
    let sql = "INSERT INTO tenancy.revenue (id, organization_id, customer_id, amount, date)
               SELECT $1, organization_id, id, $3::float8::numeric, current_date FROM tenancy.customers WHERE id = $2
               ON CONFLICT (id) DO NOTHING";
    session.rows(sql, &[&id, &revenue.customer, &revenue.amount]).await?;
    back_to(&session.finish_action().await?, "tenancy")
}

#[derive(Deserialize)]
pub struct Address {
    person: String,
}

/// Changes the newest entry behind the log's back, as only a superuser can.
pub async fn tamper(State(app): State<App>, Path(Address { person }): Path<Address>) -> Action {
    let person = app.people.iter().find(|known| known.slug == person).ok_or(crate::page::Failure::NotFound)?;
    let mut server = app.server().await?;
    server.rows("ALTER TABLE tenancy.audit_logs DISABLE TRIGGER audit_append_only", &[]).await?;
    let sql = "UPDATE tenancy.audit_logs SET new_data = new_data || '{\"amount\": 1}'
               WHERE id = (SELECT id FROM tenancy.audit_logs WHERE table_name = 'revenue' ORDER BY created_at DESC, id LIMIT 1)";
    server.rows(sql, &[]).await?;
    // Without ALWAYS, the trigger would no longer fire in a session that acts as a replica.
    server.rows("ALTER TABLE tenancy.audit_logs ENABLE ALWAYS TRIGGER audit_append_only", &[]).await?;
    server.finish().await?;
    back_to(person, "tenancy?verify=true")
}
