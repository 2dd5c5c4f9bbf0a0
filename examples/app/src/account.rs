//! The person's account: the download of all their data, and the deletion.

use crate::page::{Action, Failure, Page, html};
use crate::session::{App, Seen, Session};
use askama::Template;
use axum::extract::State;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Redirect, Response};

struct Table {
    name: String,
    rows: i64,
}

#[derive(Template)]
#[template(path = "account.html")]
struct AccountPage {
    seen: Seen,
    tables: Vec<Table>,
    /// An organization with other members must keep an admin, so this account cannot be deleted.
    is_last_admin: bool,
}

pub async fn show(mut session: Session) -> Page {
    let sql = "SELECT table_name, count(*) FROM community_core.export_person() GROUP BY 1 ORDER BY 1";
    let rows = session.rows(sql, &[]).await?;
    let tables = rows.iter().map(|row| Table { name: row.get(0), rows: row.get(1) }).collect();
    let sql = "SELECT EXISTS (SELECT FROM tenancy.organizations
                              WHERE id = tenancy.administered_organization_id() AND admin_count = 1
                                AND EXISTS (SELECT FROM tenancy.profiles WHERE id <> auth.uid()))";
    let is_last_admin = session.rows(sql, &[]).await?[0].get(0);
    html(AccountPage { seen: session.finish().await?, tables, is_last_admin })
}

pub async fn download(mut session: Session) -> Result<Response, Failure> {
    let sql = "SELECT jsonb_pretty(coalesce(jsonb_object_agg(table_name, data), '{}'))
               FROM (SELECT table_name, jsonb_agg(data) AS data FROM community_core.export_person() GROUP BY 1) t";
    let document: String = session.rows(sql, &[]).await?[0].get(0);
    session.finish_action().await?;
    let headers = [(CONTENT_TYPE, "application/json"), (CONTENT_DISPOSITION, "attachment; filename=my-data.json")];
    Ok((headers, document).into_response())
}

/// Members have no privilege on auth.users, so the server deletes the account of the person who asks.
pub async fn delete(State(app): State<App>, session: Session) -> Action {
    let person = session.finish().await?.person;
    let mut server = app.server().await?;
    server.rows("DELETE FROM auth.users WHERE id = $1", &[&person.id]).await?;
    server.finish().await?;
    Ok(Redirect::to("/"))
}
