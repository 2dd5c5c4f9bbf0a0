//! LinkUp: invitations, and contacts that exist when both people said yes.

use crate::page::{Action, Page, back_to, html};
use crate::session::{Seen, Session};
use askama::Template;
use axum::Form;
use serde::Deserialize;
use tokio_postgres::Row;
use uuid::Uuid;

struct Invite {
    id: Uuid,
    activity: String,
    at: String,
    state: String,
}

/// A person whom the reader met at a LinkUp.
struct Met {
    linkup: Uuid,
    person: Uuid,
    name: String,
    phone: String,
    has_said_yes: bool,
}

#[derive(Template)]
#[template(path = "linkup.html")]
struct LinkupPage {
    seen: Seen,
    invites: Vec<Invite>,
    people: Vec<Met>,
}

pub async fn show(mut session: Session) -> Page {
    let rows = session
        .rows(
            "SELECT i.id, l.brief ->> 'activity_key', to_char(l.event_time, 'Dy DD Mon HH24:MI'),
                    CASE WHEN i.state = 'pending' AND i.expires_at <= now() THEN 'expired' ELSE i.state::text END
             FROM linkup.linkup_invites i JOIN linkup.linkups l ON l.id = i.linkup_id
             WHERE i.invited_user_id = linkup.current_user_id() ORDER BY l.event_time DESC",
            &[],
        )
        .await?;
    let invite = |row: &Row| Invite { id: row.get(0), activity: row.get(1), at: row.get(2), state: row.get(3) };
    let invites = rows.iter().map(invite).collect();
    let rows = session
        .rows(
            "SELECT m.linkup_id, m.user_id, m.first_name, coalesce(c.phone_e164, ''), coalesce(y.choice, false)
             FROM linkup.met_people m
             LEFT JOIN linkup.my_contacts c ON c.user_id = m.user_id
             LEFT JOIN linkup.contact_exchange_choices y ON y.linkup_id = m.linkup_id AND y.target_user_id = m.user_id
             ORDER BY m.first_name",
            &[],
        )
        .await?;
    let met = |row: &Row| Met {
        linkup: row.get(0),
        person: row.get(1),
        name: row.get(2),
        phone: row.get(3),
        has_said_yes: row.get(4),
    };
    let people = rows.iter().map(met).collect();
    html(LinkupPage { seen: session.finish().await?, invites, people })
}

#[derive(Deserialize)]
pub struct Answer {
    invite: Uuid,
    accept: bool,
}

pub async fn answer_invite(mut session: Session, Form(answer): Form<Answer>) -> Action {
    let sql = match answer.accept {
        true => "SELECT linkup.accept_invite($1)::text",
        false => "SELECT linkup.decline_invite($1)::text",
    };
    session.rows(sql, &[&answer.invite]).await?;
    back_to(&session.finish_action().await?, "linkup")
}

#[derive(Deserialize)]
pub struct Choice {
    linkup: Uuid,
    person: Uuid,
    choice: bool,
}

pub async fn choose(mut session: Session, Form(choice): Form<Choice>) -> Action {
    let sql = "INSERT INTO linkup.contact_exchange_choices (linkup_id, target_user_id, choice) VALUES ($1, $2, $3)
               ON CONFLICT (linkup_id, chooser_user_id, target_user_id) DO UPDATE SET choice = excluded.choice";
    session.rows(sql, &[&choice.linkup, &choice.person, &choice.choice]).await?;
    back_to(&session.finish_action().await?, "linkup")
}
