//! Runs sessions at the same time, and waits for them without guessing a duration.

use postgres::{Client, Config, NoTls};
use std::sync::Barrier;
use std::thread;
use std::time::{Duration, Instant};

/// Runs each statement in a session of its own, all at once; the first value or the SQLSTATE.
pub fn at_once(statements: &[String], open: impl Fn() -> Client + Sync) -> Vec<String> {
    let start = Barrier::new(statements.len());
    thread::scope(|scope| {
        let workers: Vec<_> = statements
            .iter()
            .map(|sql| {
                let (start, open) = (&start, &open);
                scope.spawn(move || {
                    let mut client = open();
                    start.wait();
                    match client.query(sql, &[]) {
                        Ok(rows) => rows
                            .first()
                            .and_then(|row| row.get::<_, Option<String>>(0))
                            .unwrap_or_default(),
                        error => sqlstate(error),
                    }
                })
            })
            .collect();
        workers
            .into_iter()
            .map(|worker| worker.join().expect("a worker"))
            .collect()
    })
}

/// Waits until some other session of the database waits for a lock: the way to know that a
/// concurrent statement has reached its point, without sleeping and hoping.
pub fn wait_until_blocked(observer: &mut Client, how_many: i64) {
    let deadline = Instant::now() + Duration::from_secs(60);
    loop {
        let blocked: i64 = observer
            .query_one(
                "SELECT count(*) FROM pg_stat_activity
                 WHERE datname = current_database() AND wait_event_type = 'Lock'",
                &[],
            )
            .expect("look at pg_stat_activity")
            .get(0);
        if blocked >= how_many {
            return;
        }
        assert!(
            Instant::now() < deadline,
            "no session came to wait for a lock"
        );
        std::thread::sleep(Duration::from_millis(5));
    }
}

/// Waits until a query that gives a boolean gives true.
pub fn wait_until(client: &mut Client, condition: &str) {
    let deadline = Instant::now() + Duration::from_secs(120);
    while !client
        .query_one(condition, &[])
        .expect(condition)
        .get::<_, bool>(0)
    {
        assert!(Instant::now() < deadline, "never came true: {condition}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// Connects as soon as the server has recovered far enough.
pub fn wait_for_connection(config: &Config) -> Client {
    let deadline = Instant::now() + Duration::from_secs(60);
    loop {
        match config.connect(NoTls) {
            Ok(client) => return client,
            Err(error) => assert!(Instant::now() < deadline, "no connection: {error}"),
        }
        std::thread::sleep(Duration::from_millis(50));
    }
}

/// The SQLSTATE of a failed call.
pub fn sqlstate<T>(result: Result<T, postgres::Error>) -> String {
    match result {
        Ok(_) => "00000".to_owned(),
        Err(error) => error
            .code()
            .map_or_else(|| error.to_string(), |code| code.code().to_owned()),
    }
}
