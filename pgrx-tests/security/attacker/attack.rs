//! The attack itself: statements in transactions that are undone, and after each what came of it.

use super::statement::{Dice, Statement};
use super::world::World;
use postgres::{Client, SimpleQueryMessage};

/// Statements in one transaction, so that one can build on another.
const STATEMENTS: usize = 25;

#[derive(Default)]
pub struct Outcome {
    /// The forbidden reads and writes that succeeded.
    pub faults: Vec<String>,
    pub statements: usize,
    /// The number of statements that had an effect. An attack that only raises errors proves nothing.
    pub succeeded: usize,
}

/// Becomes the attacker, in a role, until the transaction ends. A plan that is compiled takes longer than one that is not
/// for the few rows there are.
pub fn disguise(client: &mut Client, world: &World, role: &str, limit: &str) {
    let person = world.attacker.person();
    client
        .batch_execute(&format!(
            "SELECT set_config('request.jwt.claims', json_build_object('role', '{role}', 'sub', {person})::text, true);
             SET LOCAL statement_timeout = '{limit}'; SET LOCAL jit = off; SET LOCAL client_min_messages = error; SET LOCAL ROLE {role}"
        ))
        .expect("become the attacker");
}

/// At most `how_many` statements from `next`, until there are `enough` faults, with `prepared` run
/// first, as the superuser, in each transaction.
pub fn attack(
    client: &mut Client,
    world: &World,
    prepared: &str,
    how_many: usize,
    enough: usize,
    dice: &mut Dice,
    mut next: impl FnMut(&World, &mut Dice) -> Statement,
) -> Outcome {
    let mut outcome = Outcome::default();
    while outcome.statements < how_many {
        client
            .batch_execute(&format!("BEGIN; {prepared}"))
            .expect("begin");
        disguise(client, world, world.attacker.role(), "10s");
        // The attacker may read back the values that it wrote in this transaction.
        let mut tried = String::new();
        client
            .batch_execute("SAVEPOINT before")
            .expect("a savepoint");
        for _ in 0..STATEMENTS.min(how_many - outcome.statements) {
            let statement = next(world, dice);
            outcome.statements += 1;
            tried += &format!("\n    {}", statement.sql);
            let end = match client.simple_query(&statement.sql) {
                Ok(messages) => {
                    outcome.succeeded += 1;
                    for message in messages {
                        if let SimpleQueryMessage::Row(row) = message
                            && let Some(text) = row.get(0)
                            && let Some(fault) = read(world, &statement, text, &tried)
                        {
                            outcome
                                .faults
                                .push(format!("{}\n    tells {fault}", statement.sql));
                        }
                    }
                    "RELEASE before; SAVEPOINT before"
                }
                Err(error) => {
                    if let Some(fault) = refused(world, &error, &tried) {
                        outcome
                            .faults
                            .push(format!("{}\n    {fault}", statement.sql));
                    }
                    "ROLLBACK TO before"
                }
            };
            client.batch_execute(end).expect("the savepoint's end");
        }
        client
            .batch_execute("RESET ROLE; SET LOCAL statement_timeout = 0")
            .expect("the superuser again");
        for row in client
            .query("SELECT world.faults()", &[])
            .expect("look at every row")
        {
            let fault: String = row.get(0);
            outcome
                .faults
                .push(format!("{fault}\n    by one of{tried}"));
        }
        client.batch_execute("ROLLBACK").expect("undo it");
        if outcome.faults.len() >= enough {
            break;
        }
    }
    outcome
}

fn read(world: &World, statement: &Statement, text: &str, tried: &str) -> Option<String> {
    if let Some(relation) = statement.returns {
        let relation = &world.relations[relation];
        if relation.forbidden.contains(text) {
            return Some(format!(
                "a row of {} that is another's: {text}",
                relation.name
            ));
        }
    }
    // An export also returns those of the person's own rows that no policy shows.
    let is_own = |id: &String| {
        ["id", "user_id", "profile_id"]
            .iter()
            .any(|column| text.contains(&format!(r#"""{column}"": ""{id}"""#)))
    };
    if statement.sql.contains("community_core.export_person") && world.own_ids.iter().any(is_own) {
        return None;
    }
    world
        .told(text, tried)
        .map(|word| format!("{word}, in {text}"))
}

fn refused(world: &World, error: &postgres::Error, tried: &str) -> Option<String> {
    if let Some(accident) = is_accident(error) {
        return Some(format!("is answered by {accident}"));
    }
    let error = error.as_db_error()?;
    let said = [
        Some(error.message()),
        error.detail(),
        error.hint(),
        error.where_(),
    ];
    let said: Vec<_> = said.into_iter().flatten().collect();
    world
        .told(&said.join("\n"), tried)
        .map(|word| format!("is told {word} by: {}", said.join(" / ")))
}

/// An error whose state says that the program and not the caller is at fault, or that it panicked.
pub fn is_accident(error: &postgres::Error) -> Option<String> {
    let Some(error) = error.as_db_error() else {
        return Some(format!("the connection is lost: {error}"));
    };
    let state = error.code().code();
    let said = format!(
        "{state}: {} {}",
        error.message(),
        error.detail().unwrap_or_default()
    );
    // 57014 is the time limit: nobody waits that long for an answer to a bad value.
    (state.starts_with("XX")
        || state == "57014"
        || said.contains("panicked")
        || said.contains("backtrace")
        || said.contains("unwrap"))
    .then_some(said)
}
