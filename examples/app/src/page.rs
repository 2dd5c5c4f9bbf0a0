//! Parts that all pages share: the frame, the answer to a refusal, and the choice of a person.

use crate::session::{App, Person};
use askama::Template;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{Html, IntoResponse, Redirect, Response};
use uuid::Uuid;

pub type Page = Result<Html<String>, Failure>;
pub type Action = Result<Redirect, Failure>;

pub enum Failure {
    /// The database refused a statement, or failed.
    Database(tokio_postgres::Error),
    Template(askama::Error),
    Unavailable(String),
    NotFound,
    UnreadableForm,
}

impl From<tokio_postgres::Error> for Failure {
    fn from(error: tokio_postgres::Error) -> Failure {
        Failure::Database(error)
    }
}

impl From<askama::Error> for Failure {
    fn from(error: askama::Error) -> Failure {
        Failure::Template(error)
    }
}

#[derive(Template)]
#[template(path = "failure.html")]
struct FailurePage {
    message: String,
    hint: String,
    sqlstate: String,
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        let (status, message, hint, sqlstate) = match &self {
            Failure::Database(error) => match error.as_db_error() {
                // The same classes as PostgREST: what a client caused is no error of the server.
                Some(error) => {
                    let code = error.code().code();
                    let is_clients = ["22", "23", "42", "P0"].contains(&&code[..2]);
                    let status = if is_clients { StatusCode::FORBIDDEN } else { StatusCode::INTERNAL_SERVER_ERROR };
                    (status, error.message().to_owned(), error.hint().unwrap_or_default().to_owned(), code.to_owned())
                }
                None => (StatusCode::BAD_GATEWAY, error.to_string(), String::new(), String::new()),
            },
            Failure::Template(error) => {
                (StatusCode::INTERNAL_SERVER_ERROR, error.to_string(), String::new(), String::new())
            }
            Failure::Unavailable(error) => (StatusCode::BAD_GATEWAY, error.clone(), String::new(), String::new()),
            Failure::NotFound => (StatusCode::NOT_FOUND, "There is no such page.".into(), String::new(), String::new()),
            Failure::UnreadableForm => {
                let hint = "Go back, reload the page and fill it in again.";
                (StatusCode::UNPROCESSABLE_ENTITY, "The form cannot be read.".into(), hint.into(), String::new())
            }
        };
        let page = FailurePage { message, hint, sqlstate };
        match page.render() {
            Ok(html) => (status, Html(html)).into_response(),
            Err(error) => (status, error.to_string()).into_response(),
        }
    }
}

/// Replaces the responses in which axum rejects an address or a form, because they are empty or
/// contain a parser's message.
pub async fn explain_rejection(response: Response) -> Response {
    match response.status() {
        StatusCode::BAD_REQUEST | StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED => {
            Failure::NotFound.into_response()
        }
        StatusCode::UNPROCESSABLE_ENTITY | StatusCode::UNSUPPORTED_MEDIA_TYPE | StatusCode::PAYLOAD_TOO_LARGE => {
            Failure::UnreadableForm.into_response()
        }
        _ => response,
    }
}

/// Returns the id of the row that a form creates. `token` is the random value of the page that showed
/// the form. A form that is sent twice gets the same id, so `ON CONFLICT DO NOTHING` saves it once.
/// The fields count too, because the browser's Back button shows the same page for another text.
pub fn new_row_id(token: Uuid, fields: &[&str]) -> Uuid {
    fields.iter().fold(token, |id, field| Uuid::new_v5(&id, field.as_bytes()))
}

pub fn html(template: impl Template) -> Page {
    Ok(Html(template.render()?))
}

/// After an action the browser loads the page anew, so that a reload repeats nothing.
pub fn back_to(person: &Person, page: &str) -> Action {
    Ok(Redirect::to(&format!("/{}/{page}", person.slug)))
}

#[derive(Template)]
#[template(path = "people.html")]
struct PeoplePage {
    people: Vec<Person>,
}

pub async fn choose_person(State(app): State<App>) -> Page {
    html(PeoplePage { people: app.present_people().await? })
}
