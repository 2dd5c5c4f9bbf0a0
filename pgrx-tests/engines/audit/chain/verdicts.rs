//! The verifier of exports passes nothing that it has not compared, and reads files as other programs store them.

use super::export::export;
use super::reviewer::{review, verify};
use super::run;
use crate::claims::support::client::texts;
use crate::claims::support::cluster::Database;

const LOG: &str = "
    CREATE TABLE log (id int PRIMARY KEY, team text, amount int);
    SELECT community_core.create_audit_log('log', '{team}');
    INSERT INTO log VALUES (1, 'é', 500), (2, 'b', 7)";

/// Returns the checkpoint of all logs, and the file that holds it.
fn checkpoint(database: &Database) -> (String, String) {
    let text = texts(
        &mut database.connect(),
        "SELECT community_core.audit_checkpoint()",
    )
    .concat();
    let file = database
        .cluster
        .directory
        .join(format!("{}.checkpoint", database.name));
    std::fs::write(&file, &text).expect("write the checkpoint");
    (text, file.display().to_string())
}

fn assert_says(export: impl AsRef<[u8]>, checkpoint: &str, status: i32, words: &str) {
    let output = review(export, &["--checkpoint", checkpoint]);
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.code() == Some(status) && said.contains(words),
        "{output:?}"
    );
}

#[test]
fn an_export_passes_only_against_lines_of_its_present_or_former_name() {
    let database = Database::engines();
    let mut client = database.connect();
    run(&mut client, LOG);
    run(
        &mut client,
        "CREATE TABLE other (id int PRIMARY KEY); SELECT community_core.create_audit_log('other')",
    );
    let (_, file) = checkpoint(&database);
    let whole = export(&mut client, "'log'").join("\n");
    assert_says(
        whole.replace("public.log", "public.lag"),
        &file,
        1,
        "0 chains compared",
    );
    assert_says(
        export(&mut client, "'other'").join("\n"),
        &file,
        0,
        "0 faults",
    );
    assert_eq!(
        verify(&export(&mut client, "'log', 'x'").join("\n"), &[]),
        ["unknown chain - -"]
    );
    run(
        &mut client,
        "INSERT INTO log VALUES (3, 'new', 1), (4, 'b', 1); ALTER TABLE log RENAME TO book",
    );
    assert_says(
        export(&mut client, "'book'").join("\n"),
        &file,
        0,
        "2 chains compared",
    );
    let part = export(&mut client, "'book', 'b', 1").join("\n");
    assert_says(&part, &file, 1, "--partial");
    assert_eq!(
        verify(&part, &["--checkpoint", &file, "--partial"]),
        [""; 0]
    );
}

#[test]
fn an_export_with_another_type_or_fill_is_reported() {
    let database = Database::engines();
    let mut client = database.connect();
    run(&mut client, LOG);
    let whole = export(&mut client, "'log'").join("\n");
    let forged = whole.replace(r#""amount":"integer""#, r#""amount":"money""#);
    assert_eq!(verify(&forged, &[]), ["changed 1 1", "changed 1 2"]);
    run(
        &mut client,
        "ALTER TABLE log ADD approved_by text DEFAULT 'Ada', ADD twice int GENERATED ALWAYS AS (2 * amount) STORED",
    );
    let whole = export(&mut client, "'log'").join("\n");
    assert_eq!(
        verify(&whole.replace(r#""416461""#, r#""426f62""#), &[]),
        ["shape - -"]
    );
    assert_eq!(
        verify(&whole.replace("00000000000003e8", "0000000000000001"), &[]),
        ["changed - -"]
    );
}

#[test]
fn files_verify_in_each_encoding_and_an_error_names_file_and_line() {
    let database = Database::engines();
    let mut client = database.connect();
    run(&mut client, LOG);
    let (marks, file) = checkpoint(&database);
    let whole = export(&mut client, "'log'").join("\n");
    let encodings: [fn(String) -> Vec<u8>; 3] = [
        String::into_bytes,
        |text| text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        |text| text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
    ];
    for encode in encodings {
        let stored = |text: &str| encode(format!("\u{feff}\n{text}\n").replace('\n', "\r\n\r\n"));
        std::fs::write(&file, stored(&marks)).expect("write");
        assert_says(stored(&whole), &file, 0, "2 chains compared");
    }
    assert_says(
        format!("{whole}\n\noops"),
        &file,
        2,
        ", line 7: invalid JSON",
    );
    assert_says(
        whole.replace(r#""after":0"#, r#""after":1e999"#),
        &file,
        2,
        ", line 2: ",
    );
    for (text, words) in [
        ("\n", ": the file is empty"),
        ("\n{}", ", line 2: 'log' is missing"),
    ] {
        std::fs::write(&file, text).expect("write");
        assert_says(&whole, &file, 2, &format!("{file}{words}"));
    }
}

#[test]
fn the_exports_of_release_0_2_0_continue_its_checkpoint() {
    let archive = concat!(env!("CHECKOUT"), "/pgrx-tests/releases/0.2.0.tar.gz");
    let dump = std::process::Command::new("tar")
        .args(["-xzOf", archive, "./database.sql"])
        .output()
        .expect("run tar");
    let dump = String::from_utf8(dump.stdout).expect("text");
    let rows = |table: &str| -> Vec<String> {
        let lines = dump
            .lines()
            .skip_while(|line| !line.starts_with(&format!("COPY public.{table} ")));
        lines
            .skip(1)
            .take_while(|line| *line != "\\.")
            .map(|line| line.replace("\\\\", "\\"))
            .collect()
    };
    let file = std::env::temp_dir().join(format!("audit-checkpoint-{}", std::process::id()));
    std::fs::write(&file, rows("kept_checkpoint").concat().replace("\\n", "\n")).expect("write");
    let exports = rows("kept_exports");
    for log in [
        "shop.history\t",
        "tenancy.audit_logs\t",
        "founders.consent_audit_log\t",
    ] {
        let lines = exports
            .iter()
            .filter_map(|row| row.strip_prefix(log)?.split('\t').nth(1));
        assert_says(
            Vec::from_iter(lines).join("\n"),
            &file.display().to_string(),
            0,
            " 0 faults",
        );
    }
    std::fs::remove_file(file).expect("remove the checkpoint");
}
