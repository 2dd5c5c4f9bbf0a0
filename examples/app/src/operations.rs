//! Operations: the status page, and the recurring work of the server.

use crate::page::{Failure, Page, html};
use crate::session::{App, Seen};
use askama::Template;
use axum::extract::{Path, State};
use serde::Deserialize;
use std::time::Duration;
use tokio_postgres::Row;

struct Check {
    name: String,
    object: String,
    level: String,
    detail: String,
}

#[derive(Template)]
#[template(path = "status.html")]
struct StatusPage {
    seen: Seen,
    /// The lines of `doctor()`.
    report: Vec<String>,
    checks: Vec<Check>,
}

#[derive(Deserialize)]
pub struct Address {
    person: String,
}

pub async fn status(State(app): State<App>, Path(Address { person }): Path<Address>) -> Page {
    let person = app.people.iter().find(|known| known.slug == person).ok_or(Failure::NotFound)?.clone();
    let mut server = app.server().await?;
    let lines = server.rows("SELECT community_core.doctor()", &[]).await?;
    let report = lines.iter().map(|line| line.get(0)).collect();

    let sql = "SELECT check_name, object, level, coalesce(detail, '') FROM community_core.status()
               ORDER BY level = 'ok', check_name, object";
    let rows = server.rows(sql, &[]).await?;
    let check = |row: &Row| Check {
        name: row.get(0),
        object: row.get(1),
        level: row.get(2),
        detail: row.get(3),
    };
    let checks = rows.iter().map(check).collect();
    let seen = server.finish().await?;
    html(StatusPage { seen: Seen { person, ..seen }, report, checks })
}

/// Does the recurring work every few seconds. A real server schedules the same call once a minute.
pub async fn maintain(app: App) {
    loop {
        tokio::time::sleep(Duration::from_secs(5)).await;
        if let Err(error) = app.run_alone("CALL community_core.maintain()").await {
            eprintln!("maintain: {error}");
        }
    }
}
