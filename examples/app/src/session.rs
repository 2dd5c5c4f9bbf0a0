//! Database access: one transaction per request, in which the database knows the person.

use crate::page::Failure;
use axum::extract::{FromRequestParts, RawPathParams};
use axum::http::request::Parts;
use deadpool_postgres::{Manager, Object, Pool};
use std::collections::HashMap;
use std::fmt::Write;
use std::sync::{Arc, Mutex};
use tokio_postgres::types::ToSql;
use tokio_postgres::{NoTls, Row};
use uuid::Uuid;

#[derive(Clone)]
pub struct Person {
    /// The person in an address, such as `ada`.
    pub slug: String,
    pub id: Uuid,
    pub name: String,
}

#[derive(Clone)]
pub struct App {
    pool: Pool,
    pub people: Arc<Vec<Person>>,
    /// The SQL of each person's last action, which the next page shows.
    actions: Arc<Mutex<HashMap<String, Vec<String>>>>,
}

impl App {
    pub async fn connect(database: &str) -> Result<App, Box<dyn std::error::Error>> {
        let pool = Pool::builder(Manager::new(database.parse()?, NoTls)).max_size(8).build()?;
        // Six people of examples/seed.sql. A real application asks its sign-in service instead.
        let sql = "SELECT id, raw_user_meta_data ->> 'full_name' FROM auth.users ORDER BY id LIMIT 6";
        let rows = pool.get().await?.query(sql, &[]).await?;
        let person = |row: &Row| {
            let name: String = row.get(1);
            let slug = name.split(' ').next().unwrap_or_default().to_lowercase();
            Person { slug, id: row.get(0), name }
        };
        Ok(App { pool, people: Arc::new(rows.iter().map(person).collect()), actions: Arc::default() })
    }

    /// Returns the people who have not deleted their account.
    pub async fn present_people(&self) -> Result<Vec<Person>, Failure> {
        let client = self.pool.get().await.map_err(|error| Failure::Unavailable(error.to_string()))?;
        let ids: Vec<Uuid> = self.people.iter().map(|person| person.id).collect();
        let rows = client.query("SELECT id FROM auth.users WHERE id = ANY ($1)", &[&ids]).await?;
        let present: Vec<Uuid> = rows.iter().map(|row| row.get(0)).collect();
        Ok(self.people.iter().filter(|person| present.contains(&person.id)).cloned().collect())
    }

    /// Runs a statement outside a transaction, as procedures that commit need it.
    pub async fn run_alone(&self, sql: &str) -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
        Ok(self.pool.get().await?.batch_execute(sql).await?)
    }

    /// Begins a transaction with the rights of the login role: for the server's own work.
    pub async fn server(&self) -> Result<Session, Failure> {
        let client = self.pool.get().await.map_err(|error| Failure::Unavailable(error.to_string()))?;
        let session = Session { client: Some(client), app: self.clone(), person: None, statements: Vec::new() };
        session.client().batch_execute("BEGIN").await?;
        Ok(session)
    }

    /// Begins a transaction as a person. These two settings are all that a request needs.
    pub async fn person(&self, person: &Person) -> Result<Session, Failure> {
        let mut session = self.server().await?;
        session.person = Some(person.clone());
        let claims = format!(r#"{{"sub": "{}", "role": "authenticated"}}"#, person.id);
        let sql = "SELECT set_config('role', 'authenticated', true), set_config('request.jwt.claims', $1, true)";
        session.rows(sql, &[&claims]).await?;
        Ok(session)
    }
}

/// A transaction. It ends with `finish`; dropped without it, the server rolls it back.
pub struct Session {
    client: Option<Object>,
    app: App,
    person: Option<Person>,
    statements: Vec<String>,
}

impl Session {
    fn client(&self) -> &Object {
        self.client.as_ref().expect("a session has its connection until it is finished or dropped")
    }

    /// Runs a statement and remembers it for the page.
    pub async fn rows(&mut self, sql: &str, parameters: &[&(dyn ToSql + Sync)]) -> Result<Vec<Row>, Failure> {
        let mut text = unindented(sql);
        for (number, value) in parameters.iter().enumerate() {
            let _ = write!(text, "\n-- ${} = {value:?}", number + 1);
        }
        self.statements.push(text);
        Ok(self.client().query(sql, parameters).await?)
    }

    /// Commits and returns what the page tells about the request.
    pub async fn finish(mut self) -> Result<Seen, Failure> {
        self.client().batch_execute("COMMIT").await?;
        self.client = None;
        let person = self.person.clone().unwrap_or_else(|| self.app.people[0].clone());
        let mut actions = self.app.actions.lock().unwrap_or_else(|poisoned| poisoned.into_inner());
        let action = actions.remove(&person.slug).unwrap_or_default();
        Ok(Seen { person, token: Uuid::new_v4(), action, statements: std::mem::take(&mut self.statements) })
    }

    /// Commits an action, whose SQL the next page shows.
    pub async fn finish_action(self) -> Result<Person, Failure> {
        let app = self.app.clone();
        let seen = self.finish().await?;
        let mut actions = app.actions.lock().unwrap_or_else(|poisoned| poisoned.into_inner());
        actions.insert(seen.person.slug.clone(), seen.statements);
        Ok(seen.person)
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        // An open transaction must not go back to the pool: closing the connection ends it.
        if let Some(client) = self.client.take() {
            drop(Object::take(client));
        }
    }
}

/// The part of a request that its page shows.
pub struct Seen {
    pub person: Person,
    /// A random value that the page's forms send back; see `new_row_id`.
    pub token: Uuid,
    pub action: Vec<String>,
    pub statements: Vec<String>,
}

/// The session of the person whom the address names.
impl FromRequestParts<App> for Session {
    type Rejection = Failure;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Session, Failure> {
        let parameters = RawPathParams::from_request_parts(parts, app).await.map_err(|_| Failure::NotFound)?;
        let people = app.present_people().await?;
        let slug = parameters.iter().find(|(name, _)| *name == "person").map(|(_, value)| value);
        let person = people.iter().find(|person| Some(person.slug.as_str()) == slug);
        app.person(person.ok_or(Failure::NotFound)?).await
    }
}

fn unindented(sql: &str) -> String {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let common = sql.lines().skip(1).filter(|line| !line.trim().is_empty()).map(indent).min().unwrap_or(0);
    let lines: Vec<_> = sql.lines().enumerate().map(|(n, line)| if n == 0 { line } else { &line[common..] }).collect();
    lines.join("\n")
}
