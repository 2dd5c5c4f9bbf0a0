//! Calls every function of the extension with NULLs, empty and huge values, wrong tables and 10 MB of JSON. The list of
//! functions is the catalogue's, so a new one is included. What goes wrong is always the caller's error, in time, and
//! leaves no memory behind.

mod values;

use super::attacker::{Dice, is_accident};
use crate::claims::support::cluster::Database;
use crate::claims::support::long::short_or_long;
use postgres::Client;

/// Another seed than the usual can be tried: FUZZER_SEED=7 scripts/test 15 fuzzer
fn dice() -> Dice {
    let seed = std::env::var("FUZZER_SEED").ok();
    Dice(seed.and_then(|seed| seed.parse().ok()).unwrap_or(1))
}

const WORLD: &str = "
CREATE TABLE plain (id int PRIMARY KEY, a int, b int, parent int REFERENCES plain, n int DEFAULT 0, word text, answer boolean,
                    document jsonb, person uuid, made_at timestamptz DEFAULT now());
CREATE TABLE other (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), a int, b int, UNIQUE (a, b));
INSERT INTO plain (id, a, b) SELECT n, n, 2 FROM generate_series(1, 20) n;
CREATE TABLE parts (id int, made_at date) PARTITION BY RANGE (id);
CREATE TABLE part PARTITION OF parts DEFAULT;
CREATE VIEW seen AS SELECT * FROM plain;
CREATE MATERIALIZED VIEW kept AS SELECT * FROM plain;
CREATE SEQUENCE numbers;
CREATE TABLE \"Odd '%I\" (\"a b\" int, \"\"\"\" int)";

struct Function {
    name: String,
    arguments: Vec<String>,
    is_procedure: bool,
    is_aggregate: bool,
    is_variadic: bool,
}

impl Function {
    /// Triggers are called by their tables, and functions with arguments of type internal by PostgreSQL alone.
    fn all(client: &mut Client) -> Vec<Function> {
        let functions = client.query(
            "SELECT p.oid::regproc::text, p.prokind = 'p', p.prokind = 'a',
                    ARRAY(SELECT replace(format_type(t.oid, NULL), 'anyelement', 'integer')
                          FROM unnest(p.proargtypes) WITH ORDINALITY AS a (oid, place) JOIN pg_type t ON t.oid = a.oid ORDER BY a.place),
                    p.provariadic <> 0
             FROM pg_proc p
             WHERE p.pronamespace = 'community_core'::regnamespace AND p.prorettype NOT IN ('trigger'::regtype, 'internal'::regtype)
               AND NOT 'internal'::regtype = ANY (p.proargtypes)
             ORDER BY 1, 4",
            &[],
        );
        let functions = functions.expect("the functions").into_iter();
        functions
            .map(|row| Function {
                name: row.get(0),
                is_procedure: row.get(1),
                is_aggregate: row.get(2),
                arguments: row.get(3),
                is_variadic: row.get(4),
            })
            .collect()
    }

    fn call(&self, dice: &mut Dice) -> String {
        let arguments = self.arguments.iter().map(|kind| values::value(kind, dice));
        let mut arguments: Vec<_> = arguments.collect();
        if self.is_variadic
            && let Some(last) = arguments.last_mut()
        {
            last.insert_str(0, "VARIADIC ");
        }
        let call = format!("{}({})", self.name, arguments.join(", "));
        match (self.is_procedure, self.is_aggregate) {
            (true, _) => format!("CALL {call}"),
            (_, true) => format!("SELECT {call} FROM generate_series(1, 3)"),
            _ => format!("SELECT * FROM {call}"),
        }
    }
}

/// Makes a call and undoes it; returns what is no error of the caller's.
fn attempt(client: &mut Client, sql: &str) -> Option<String> {
    client.batch_execute("BEGIN").expect("begin");
    let accident = client
        .simple_query(sql)
        .err()
        .and_then(|error| is_accident(&error));
    if client.is_closed() {
        panic!("the server ended the connection: {}", cut(sql));
    }
    client.batch_execute("ROLLBACK").expect("rollback");
    accident.map(|accident| format!("{}\n    {accident}", cut(sql)))
}

fn cut(text: &str) -> String {
    text.chars().take(1_000).collect()
}

/// Returns the memory that the backend has allocated, in kB.
fn memory(client: &mut Client) -> i64 {
    let in_use = "SELECT tests.bytes_in_use() / 1024";
    client.query_one(in_use, &[]).expect(in_use).get(0)
}

/// The largest memory contexts, by name. What they do not explain was allocated by Rust.
fn contexts(client: &mut Client) -> String {
    let contexts =
        "SELECT string_agg(format('%s: %s contexts, %s kB', name, contexts, size), ', ')
         FROM (SELECT name, count(*) AS contexts, (sum(total_bytes) / 1024)::bigint AS size
               FROM pg_backend_memory_contexts GROUP BY name ORDER BY size DESC LIMIT 6) AS largest";
    client.query_one(contexts, &[]).expect(contexts).get(0)
}

/// Setting up modules takes seconds: those functions are called less often.
fn is_slow(function: &Function) -> bool {
    function.arguments.is_empty() || function.name.contains("module")
}

#[test]
fn every_function_answers_any_value_with_an_error_of_the_callers_and_keeps_no_memory() {
    let database = Database::engines();
    let (mut client, mut dice) = (database.connect(), dice());
    client.batch_execute(WORLD).expect("a world");
    client
        .batch_execute("SET statement_timeout = '120s'; SET client_min_messages = error")
        .expect("settings");
    let functions = Function::all(&mut client);
    assert!(functions.len() > 40, "{} functions", functions.len());
    let (quick, slow): (Vec<_>, Vec<_>) = functions.iter().partition(|function| !is_slow(function));
    let mut accidents = Vec::new();
    for function in slow {
        for _ in 0..short_or_long(2, 5) {
            accidents.extend(attempt(&mut client, &function.call(&mut dice)));
        }
    }
    let (mut sizes, mut largest) = (Vec::new(), Vec::new());
    for _ in 0..3 {
        let mut dice = dice.clone();
        for number in 0..short_or_long(800, 3_500) {
            let function = quick[number % quick.len()];
            accidents.extend(attempt(&mut client, &function.call(&mut dice)));
        }
        sizes.push(memory(&mut client));
        largest.push(contexts(&mut client));
    }
    assert!(
        accidents.is_empty(),
        "{} calls fail by accident; add to corpus.txt what is new\n{}",
        accidents.len(),
        accidents[..accidents.len().min(50)].join("\n")
    );
    // The first two rounds fill caches. The third makes the same calls again.
    assert!(
        sizes[2] - sizes[1] < 1_000,
        "the memory of the backend grows: {sizes:?} kB, {largest:#?}"
    );
}

/// The test servers run with RUST_BACKTRACE=full.
#[test]
fn an_error_shows_no_backtrace() {
    let database = Database::engines();
    let mut client = database.connect();
    for call in [
        "create_canonical_pair(NULL, 'a', 'b')",
        "retention_due('infinity')",
        "spaces_setting('x')",
    ] {
        let sql = format!("SELECT community_core.{call}");
        if let Err(error) = client.simple_query(&sql) {
            assert_eq!(is_accident(&error), None, "{sql}");
            let detail = error.as_db_error().and_then(|error| error.detail());
            assert_eq!(detail, None, "{sql}");
        }
    }
}
