//! Spaces: questions with their answers, search, and the moderators' queue.

use crate::page::{Action, Failure, Page, back_to, html, new_row_id};
use crate::session::{Seen, Session};
use askama::Template;
use axum::Form;
use axum::extract::{Path, Query};
use serde::Deserialize;
use tokio_postgres::Row;
use uuid::Uuid;

struct Question {
    id: Uuid,
    title: String,
    body: String,
    author: String,
    answers: i32,
    is_answered: bool,
    is_mine: bool,
}

struct Answer {
    id: Uuid,
    body: String,
    author: String,
    score: i32,
    is_accepted: bool,
    is_mine: bool,
}

struct Report {
    id: Uuid,
    reason: String,
    status: String,
    title: String,
    can_resolve: bool,
}

#[derive(Template)]
#[template(path = "spaces.html")]
struct ListPage {
    seen: Seen,
    search: String,
    questions: Vec<Question>,
}

#[derive(Template)]
#[template(path = "question.html")]
struct QuestionPage {
    seen: Seen,
    question: Question,
    answers: Vec<Answer>,
}

#[derive(Template)]
#[template(path = "reports.html")]
struct ReportsPage {
    seen: Seen,
    reports: Vec<Report>,
}

/// The columns that `question_of` reads.
const QUESTIONS: &str = "SELECT p.id, p.title, coalesce(p.body, ''), coalesce(a.display_name, 'A former member'), q.answer_count,
       q.accepted_answer_id IS NOT NULL, (p.author_id = auth.uid()) IS TRUE
FROM spaces.posts p
JOIN spaces.questions q ON q.post_id = p.id
LEFT JOIN spaces.profiles a ON a.id = p.author_id";

fn question_of(row: &Row) -> Question {
    Question {
        id: row.get(0),
        title: row.get(1),
        body: row.get(2),
        author: row.get(3),
        answers: row.get(4),
        is_answered: row.get(5),
        is_mine: row.get(6),
    }
}

#[derive(Deserialize)]
pub struct Search {
    #[serde(default)]
    search: String,
}

pub async fn list(mut session: Session, Query(Search { search }): Query<Search>) -> Page {
    let sql = format!(
        "{QUESTIONS}\nWHERE $1 = '' OR p.id IN (SELECT post_id FROM spaces.search($1))\nORDER BY p.created_at DESC LIMIT 20"
    );
    let rows = session.rows(&sql, &[&search]).await?;
    let questions = rows.iter().map(question_of).collect();
    html(ListPage { seen: session.finish().await?, search, questions })
}

#[derive(Deserialize)]
pub struct NewQuestion {
    token: Uuid,
    title: String,
    body: String,
}

pub async fn ask(mut session: Session, Form(question): Form<NewQuestion>) -> Action {
    let id = new_row_id(question.token, &[&question.title, &question.body]);
    let sql = "INSERT INTO spaces.posts (id, space_id, post_type, title, body)
               SELECT $1, id, 'question', $2, $3 FROM spaces.spaces WHERE slug = 'postgres'
               ON CONFLICT (id) DO NOTHING";
    session.rows(sql, &[&id, &question.title, &question.body]).await?;
    back_to(&session.finish_action().await?, "spaces")
}

#[derive(Deserialize)]
pub struct Address {
    question: Uuid,
}

pub async fn question(mut session: Session, Path(Address { question }): Path<Address>) -> Page {
    let sql = format!("{QUESTIONS}\nWHERE p.id = $1");
    let rows = session.rows(&sql, &[&question]).await?;
    let question = rows.first().map(question_of).ok_or(Failure::NotFound)?;
    let rows = session
        .rows(
            "SELECT a.id, a.body, coalesce(p.display_name, 'A former member'), a.score, a.is_accepted,
                    (a.author_id = auth.uid()) IS TRUE
             FROM spaces.answers a LEFT JOIN spaces.profiles p ON p.id = a.author_id
             WHERE a.question_id = $1 ORDER BY a.is_accepted DESC, a.score DESC",
            &[&question.id],
        )
        .await?;
    let answer = |row: &Row| Answer {
        id: row.get(0),
        body: row.get(1),
        author: row.get(2),
        score: row.get(3),
        is_accepted: row.get(4),
        is_mine: row.get(5),
    };
    let answers = rows.iter().map(answer).collect();
    html(QuestionPage { seen: session.finish().await?, question, answers })
}

#[derive(Deserialize)]
pub struct NewAnswer {
    token: Uuid,
    body: String,
}

pub async fn answer(
    mut session: Session,
    Path(Address { question }): Path<Address>,
    Form(answer): Form<NewAnswer>,
) -> Action {
    let id = new_row_id(answer.token, &[&answer.body]);
    let sql = "INSERT INTO spaces.answers (id, question_id, body) VALUES ($1, $2, $3) ON CONFLICT (id) DO NOTHING";
    session.rows(sql, &[&id, &question, &answer.body]).await?;
    back_to(&session.finish_action().await?, &format!("spaces/{question}"))
}

#[derive(Deserialize)]
pub struct Choice {
    question: Uuid,
    answer: Uuid,
}

pub async fn vote(mut session: Session, Form(Choice { question, answer }): Form<Choice>) -> Action {
    let sql = "INSERT INTO spaces.votes (answer_id, value) VALUES ($1, 1) ON CONFLICT DO NOTHING";
    session.rows(sql, &[&answer]).await?;
    back_to(&session.finish_action().await?, &format!("spaces/{question}"))
}

pub async fn accept(mut session: Session, Form(Choice { question, answer }): Form<Choice>) -> Action {
    session.rows("SELECT spaces.accept_answer($1)", &[&answer]).await?;
    back_to(&session.finish_action().await?, &format!("spaces/{question}"))
}

pub async fn reports(mut session: Session) -> Page {
    let rows = session
        .rows(
            "SELECT r.id, r.reason, r.status, coalesce(p.title, r.target_type),
                    (r.space_id IN (SELECT spaces.moderated_space_ids()) AND p.author_id IS DISTINCT FROM auth.uid()
                     AND (r.status = 'open' OR r.status = 'claimed' AND r.handled_by = auth.uid())) IS TRUE
             FROM spaces.reports r LEFT JOIN spaces.posts p ON p.id = r.target_id
             ORDER BY r.created_at DESC LIMIT 20",
            &[],
        )
        .await?;
    let report = |row: &Row| Report {
        id: row.get(0),
        reason: row.get(1),
        status: row.get(2),
        title: row.get(3),
        can_resolve: row.get(4),
    };
    let reports = rows.iter().map(report).collect();
    html(ReportsPage { seen: session.finish().await?, reports })
}

#[derive(Deserialize)]
pub struct Resolution {
    report: Uuid,
    resolution: String,
}

pub async fn resolve(mut session: Session, Form(Resolution { report, resolution }): Form<Resolution>) -> Action {
    session.rows("SELECT (spaces.claim_report($1)).id", &[&report]).await?;
    session.rows("SELECT (spaces.resolve_report($1, $2)).id", &[&report, &resolution]).await?;
    back_to(&session.finish_action().await?, "spaces/reports")
}
