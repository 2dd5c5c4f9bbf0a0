//! The benchmark engine.

pub use crate::claims::support::request::run;
use pgrx::prelude::*;

mod access;
mod aggregates;
mod algebra;
mod attacker;
mod blocks;
mod coverage;
mod publication;
mod recount;

/// A community with a consent table, profiles and scores, and a benchmark by stage.
pub const COMMUNITY: &str = include_str!("by_stage.sql");

pub fn community(scores: &[i32]) {
    Spi::run(COMMUNITY).expect("the community is made");
    for (number, score) in scores.iter().enumerate() {
        run(&format!(
            "SELECT join_in({number}, 'seed', 'fintech', {score})"
        ));
    }
    refresh();
}

/// The same community with a benchmark `irs` by stage and industry, which publishes exact numbers of people.
pub fn community_in_two_dimensions(k: i32) {
    run(COMMUNITY);
    discard_benchmark();
    run(&format!(
        "SELECT community_core.create_benchmark('irs',
            'SELECT p.id AS subject, s.overall_score AS value, s.created_at AS observed_at, p.stage, p.industry
             FROM profiles p JOIN scores s ON s.user_id = p.id',
            dimensions => '{{stage,industry}}', consent => 'consent_preferences', k => {k}, band => 1,
            watch => '{{\"profiles\": \"id\", \"scores\": \"user_id\"}}', minimum => 0, maximum => 100);
         SELECT community_core.set_option('irs', 'min_coverage', '0'), community_core.set_option('irs', 'max_error', '1000000')"
    ));
}

/// Drops the community's benchmark, so that another one can publish its scores at once.
pub fn discard_benchmark() {
    run(
        "SELECT community_core.drop_benchmark('irs_by_stage'), community_core.forget_rules('scores')",
    );
}

/// Lets days pass: what the benchmark remembers becomes so much older.
pub fn pass(benchmark: &str, days: i32) {
    run(&format!(
        "UPDATE {benchmark}_people SET rests_until = rests_until - interval '{days} days';
         UPDATE {benchmark}_memory SET rests_until = rests_until - interval '{days} days';
         UPDATE {benchmark}_blocks SET released_at = released_at - interval '{days} days';
         UPDATE {benchmark}_groups SET renewed_at = renewed_at - interval '{days} days', reviewed_at = reviewed_at - interval '{days} days';
         UPDATE {benchmark}_benchmark SET refreshed_at = refreshed_at - interval '{days} days'"
    ));
}

/// The first value of a query, as text.
pub fn text(query: &str) -> String {
    Spi::get_one::<String>(&format!("SELECT coalesce(({query})::text, 'nothing')"))
        .expect(query)
        .expect("a text")
}

/// Runs a query as a signed-in person and returns its result.
pub fn text_as_person(person: i32, query: &str) -> String {
    run("CREATE SCHEMA IF NOT EXISTS auth;
         DO $do$ BEGIN IF to_regprocedure('auth.uid()') IS NULL THEN
             CREATE FUNCTION auth.uid() RETURNS uuid LANGUAGE sql STABLE AS $$
                 SELECT (nullif(current_setting('request.jwt.claims', true), '')::jsonb ->> 'sub')::uuid $$;
         END IF; END $do$");
    run(&format!(
        "SELECT set_config('request.jwt.claims', jsonb_build_object('sub', person({person}))::text, true)"
    ));
    text(query)
}

pub fn refresh() {
    run("SELECT community_core.refresh_benchmark('irs_by_stage')");
}

/// The published stages as text, one line.
pub fn published() -> String {
    text(
        "SELECT string_agg(concat_ws(' ', stage, contributors, average, median), '; ' ORDER BY stage)
         FROM irs_by_stage WHERE stage IS NOT NULL",
    )
}
