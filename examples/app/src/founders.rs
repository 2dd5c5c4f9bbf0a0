//! Founders: the feed, and the benchmarks with the reader's consent.

use crate::page::{Action, Page, back_to, html, new_row_id};
use crate::session::{Seen, Session};
use askama::Template;
use axum::Form;
use serde::Deserialize;
use uuid::Uuid;

struct Post {
    id: Uuid,
    author: String,
    title: String,
    content: String,
    reactions: i32,
    comments: i32,
    at: String,
}

struct Bar {
    stage: String,
    founders: i64,
    average: Option<f64>,
    is_mine: bool,
}

/// The quartiles of all consenting founders. Each is missing if the brackets leave it too uncertain.
struct Quartiles {
    p25: Option<f64>,
    median: Option<f64>,
    p75: Option<f64>,
}

struct HistogramBar {
    scores: String,
    founders: i64,
    /// The bar's length, as a percentage of the longest one.
    length: i64,
    is_mine: bool,
}

struct Benchmarks {
    bars: Vec<Bar>,
    quartiles: Option<Quartiles>,
    histogram: Vec<HistogramBar>,
    has_consent: bool,
    position: String,
}

#[derive(Template)]
#[template(path = "founders.html")]
struct FoundersPage {
    seen: Seen,
    posts: Vec<Post>,
    benchmarks: Benchmarks,
}

#[derive(Template)]
#[template(path = "benchmarks.html")]
struct BenchmarksPart {
    seen: Seen,
    benchmarks: Benchmarks,
}

pub async fn show(mut session: Session) -> Page {
    let rows = session
        .rows(
            "SELECT p.id, coalesce(d.display_name, 'A founder'), coalesce(p.title, ''), p.content,
                    p.reaction_count, p.comment_count, to_char(p.created_at, 'DD Mon HH24:MI')
             FROM founders.social_feed_posts p
             LEFT JOIN founders.community_directory d ON d.user_id = p.author_id
             ORDER BY p.created_at DESC LIMIT 20",
            &[],
        )
        .await?;
    let post = |row: &tokio_postgres::Row| Post {
        id: row.get(0),
        author: row.get(1),
        title: row.get(2),
        content: row.get(3),
        reactions: row.get(4),
        comments: row.get(5),
        at: row.get(6),
    };
    let posts = rows.iter().map(post).collect();
    let benchmarks = read_benchmarks(&mut session).await?;
    html(FoundersPage { seen: session.finish().await?, posts, benchmarks })
}

/// The part of the page that a browser loads anew every two seconds.
pub async fn benchmarks(mut session: Session) -> Page {
    let benchmarks = read_benchmarks(&mut session).await?;
    html(BenchmarksPart { seen: session.finish().await?, benchmarks })
}

async fn read_benchmarks(session: &mut Session) -> Result<Benchmarks, crate::page::Failure> {
    let bars = session
        .rows(
            "SELECT b.stage, b.founder_count, b.avg_irs_score::float8,
                    b.stage = (SELECT stage FROM founders.community_profiles WHERE user_id = auth.uid())
             FROM founders.benchmark_stage_aggregates b ORDER BY b.avg_irs_score",
            &[],
        )
        .await?;
    let quartiles = session
        .rows(
            "SELECT round(p25)::float8, round(median)::float8, round(p75)::float8
             FROM founders.irs_by_group WHERE stage IS NULL AND industry IS NULL",
            &[],
        )
        .await?;
    // A founder may read their own scores, so the page can mark the bar of the latest one.
    let histogram = session
        .rows(
            "SELECT coalesce(round(h.lower_bound), 0) || ' to ' || coalesce(round(h.upper_bound), 100),
                    h.contributors, 100 * h.contributors / max(h.contributors) OVER (),
                    (numrange(h.lower_bound, h.upper_bound) @> (
                        SELECT overall_score::numeric FROM founders.investor_readiness_scores
                        WHERE user_id = auth.uid() ORDER BY created_at DESC LIMIT 1)) IS TRUE
             FROM community_core.benchmark_histogram('founders.irs_by_group') h
             WHERE h.dimensions = '{}' ORDER BY h.lower_bound NULLS FIRST",
            &[],
        )
        .await?;
    let consent = session
        .rows(
            "SELECT enabled FROM founders.consent_preferences
             WHERE user_id = auth.uid() AND category = 'benchmarks'",
            &[],
        )
        .await?;
    let position = session
        .rows("SELECT \"position\" FROM founders.benchmark_position() WHERE stage IS NOT NULL AND industry IS NULL", &[])
        .await?;
    let bar = |row: &tokio_postgres::Row| Bar {
        stage: row.get(0),
        founders: row.get(1),
        average: row.get(2),
        is_mine: row.get::<_, Option<bool>>(3).unwrap_or(false),
    };
    let histogram_bar = |row: &tokio_postgres::Row| HistogramBar {
        scores: row.get(0),
        founders: row.get(1),
        length: row.get(2),
        is_mine: row.get(3),
    };
    Ok(Benchmarks {
        bars: bars.iter().map(bar).collect(),
        quartiles: quartiles.first().map(|row| Quartiles { p25: row.get(0), median: row.get(1), p75: row.get(2) }),
        histogram: histogram.iter().map(histogram_bar).collect(),
        has_consent: consent.first().is_some_and(|row| row.get(0)),
        position: position.first().and_then(|row| row.get(0)).unwrap_or_default(),
    })
}

#[derive(Deserialize)]
pub struct NewPost {
    token: Uuid,
    title: String,
    content: String,
}

pub async fn publish(mut session: Session, Form(post): Form<NewPost>) -> Action {
    let id = new_row_id(post.token, &[&post.title, &post.content]);
    let sql = "INSERT INTO founders.social_feed_posts (id, title, content) VALUES ($1, $2, $3)
               ON CONFLICT (id) DO NOTHING";
    session.rows(sql, &[&id, &post.title, &post.content]).await?;
    back_to(&session.finish_action().await?, "founders")
}

#[derive(Deserialize)]
pub struct Reaction {
    post: Uuid,
}

pub async fn react(mut session: Session, Form(reaction): Form<Reaction>) -> Action {
    let sql = "INSERT INTO founders.social_feed_reactions (post_id, reaction_type) VALUES ($1, 'celebrate')
               ON CONFLICT DO NOTHING";
    session.rows(sql, &[&reaction.post]).await?;
    back_to(&session.finish_action().await?, "founders")
}

#[derive(Deserialize)]
pub struct Consent {
    enabled: bool,
}

pub async fn consent(mut session: Session, Form(consent): Form<Consent>) -> Action {
    let sql = "INSERT INTO founders.consent_preferences (category, enabled) VALUES ('benchmarks', $1)
               ON CONFLICT (user_id, category) DO UPDATE SET enabled = excluded.enabled";
    session.rows(sql, &[&consent.enabled]).await?;
    back_to(&session.finish_action().await?, "founders")
}
