//! A web application on community_core. It contains no rules: each request acts as a person, and the
//! database decides what that person may read and write.
//!
//! usage: community-app "host=/tmp user=postgres dbname=app" [127.0.0.1:8000]

mod account;
mod founders;
mod linkup;
mod operations;
mod page;
mod session;
mod spaces;
mod tenancy;

use axum::Router;
use axum::http::header::CONTENT_TYPE;
use axum::middleware::map_response;
use axum::routing::{get, post};
use session::App;
use std::error::Error;
use tokio::net::TcpListener;

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let mut arguments = std::env::args().skip(1);
    let database = arguments.next().unwrap_or_else(|| "dbname=app".into());
    let address = arguments.next().unwrap_or_else(|| "127.0.0.1:8000".into());
    let app = App::connect(&database).await?;
    tokio::spawn(operations::maintain(app.clone()));

    let person = Router::new()
        .route("/founders", get(founders::show).post(founders::publish))
        .route("/founders/benchmarks", get(founders::benchmarks))
        .route("/founders/consent", post(founders::consent))
        .route("/founders/react", post(founders::react))
        .route("/spaces", get(spaces::list).post(spaces::ask))
        .route("/spaces/reports", get(spaces::reports).post(spaces::resolve))
        .route("/spaces/vote", post(spaces::vote))
        .route("/spaces/accept", post(spaces::accept))
        .route("/spaces/{question}", get(spaces::question).post(spaces::answer))
        .route("/linkup", get(linkup::show).post(linkup::answer_invite))
        .route("/linkup/contact", post(linkup::choose))
        .route("/tenancy", get(tenancy::show).post(tenancy::add_revenue))
        .route("/tenancy/tamper", post(tenancy::tamper))
        .route("/account", get(account::show))
        .route("/account/data", get(account::download))
        .route("/account/delete", post(account::delete))
        .route("/status", get(operations::status));
    let style = [(CONTENT_TYPE, "text/css")];
    let script = [(CONTENT_TYPE, "text/javascript")];
    let routes = Router::new()
        .route("/", get(page::choose_person))
        .route("/style.css", get(async move || (style, include_str!("../static/style.css"))))
        .route("/live.js", get(async move || (script, include_str!("../static/live.js"))))
        .nest("/{person}", person)
        .layer(map_response(page::explain_rejection))
        .with_state(app);
    let listener = TcpListener::bind(&address).await?;
    println!("http://{}", listener.local_addr()?);
    axum::serve(listener, routes).await?;
    Ok(())
}
