//! Writes a named test for each SQL case, and for the pages with SQL of the manual and of stored manuals.
//! Tells the tests where the checkout is, and which optional things this machine has.

#[path = "support/blocks.rs"]
mod blocks;
#[path = "support/long.rs"]
mod long;

use blocks::Block;
use std::path::{Path, PathBuf};

const STORED_MANUALS: &str = "pgrx-tests/releases/manual";

fn main() {
    std::env::set_current_dir("..").expect("the checkout");
    let checkout = std::env::current_dir().expect("the checkout");
    println!("cargo::rustc-env=CHECKOUT={}", checkout.display());
    println!("cargo::rustc-env=EXTENSION_VERSION={}", extension_version());
    println!("cargo::rerun-if-changed=../Cargo.toml");
    println!("cargo::rerun-if-env-changed=COMMUNITY_CORE_LONG");
    // `scripts/test` passes a checksum of the cases' names and releases and of the pages' blocks, so that other edits need no build.
    println!("cargo::rerun-if-env-changed=COMMUNITY_CORE_TEST_FILES");
    if std::env::var_os("COMMUNITY_CORE_TEST_FILES").is_none() {
        println!("cargo::rerun-if-changed=.");
        println!("cargo::rerun-if-changed=../docs");
        println!("cargo::rerun-if-changed=../README.md");
    }
    declare_optional_things();
    let out = PathBuf::from(std::env::var_os("OUT_DIR").expect("cargo sets OUT_DIR"));
    for (file, tests) in [
        ("sql_cases.rs", sql_cases(Path::new("pgrx-tests"))),
        ("pages.rs", pages()),
        ("stored_pages.rs", stored_pages()),
    ] {
        std::fs::write(out.join(file), tests).expect(file);
    }
}

include!("support/optional_things.rs");

fn extension_version() -> String {
    let manifest = std::fs::read_to_string("Cargo.toml").expect("Cargo.toml");
    let version = (manifest.lines()).find_map(|line| line.strip_prefix("version = "));
    version.expect("a version").replace('"', "")
}

/// Returns a test for each file in a folder `cases`, in modules that are named after the folders above.
fn sql_cases(folder: &Path) -> String {
    let inner = entries(folder).filter(|path| path.is_dir());
    let tests = inner.map(|path| match stem(&path) {
        "cases" => files(&path, "sql").into_iter().map(sql_case).collect(),
        name => module(name, &sql_cases(&path)),
    });
    tests.collect()
}

/// The test is ignored if its case starts from a stored release that this run does not load.
fn sql_case(path: PathBuf) -> String {
    let case = std::fs::read_to_string(&path).expect("a case");
    let test = test_per_file(vec![path]);
    let Some(release) = case
        .lines()
        .find_map(|line| line.strip_prefix("-- release: "))
    else {
        return test;
    };
    let archives = files(Path::new("pgrx-tests/releases"), "gz");
    let stored = archives.iter().map(|path| stem(path).replace(".tar", ""));
    let chosen = long::chosen_releases(stored.collect(), &extension_version());
    if long::is_long() || chosen.iter().any(|one| one == release) {
        return test;
    }
    format!("#[ignore = \"make test-long loads {release}\"]\n{test}")
}

fn pages() -> String {
    test("readme", &["README.md"])
        + &test_per_file(pages_with_sql("docs"))
        + &module("details", &test_per_file(pages_with_sql("docs/details")))
        + &module("modules", &test_per_file(pages_with_sql("docs/modules")))
        + &module(
            "older",
            &test_per_file(pages_with_sql("docs/older-releases")),
        )
}

/// Includes malformed pages, whose tests then report the fault.
fn pages_with_sql(folder: &str) -> Vec<PathBuf> {
    let mut pages = files(Path::new(folder), "md");
    pages.retain(|page| !blocks_of(page).is_ok_and(|blocks| blocks.is_empty()));
    pages
}

fn blocks_of(page: &Path) -> Result<Vec<Block>, String> {
    blocks::parse(&std::fs::read_to_string(page).expect("a page"))
}

/// Leaves out each page whose statements and outputs are tested already, as a page of today.
fn stored_pages() -> String {
    let today = [
        vec!["README.md".into()],
        pages_with_sql("docs"),
        pages_with_sql("docs/details"),
        pages_with_sql("docs/modules"),
        pages_with_sql("docs/older-releases"),
    ]
    .concat();
    let tested = Vec::from_iter(today.iter().flat_map(|page| blocks_of(page)));
    let manuals = files(Path::new(STORED_MANUALS), "md");
    let releases = manuals.iter().map(|manual| stem(manual).to_owned());
    let version = extension_version();
    let mut modules = String::new();
    for release in releases {
        let mut tests = String::new();
        for (path, page) in blocks::stored_pages(Path::new("."), &release, &version) {
            if !tested.iter().any(|other| blocks::begins_with(other, &page)) {
                let name = path.trim_start_matches("docs/").trim_end_matches(".md");
                tests += &test(name, &[&release, &path]);
            }
        }
        modules += &module(&format!("v{release}"), &tests);
    }
    modules
}

fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    entries(folder)
        .filter(|path| path.extension().is_some_and(|found| found == extension))
        .collect()
}

fn test_per_file(files: Vec<PathBuf>) -> String {
    files
        .iter()
        .map(|path| test(stem(path), &[&path.to_string_lossy()]))
        .collect()
}

/// The module that includes the tests defines their function `run`.
fn test(name: &str, arguments: &[&str]) -> String {
    let arguments: Vec<_> = arguments.iter().map(|text| format!("{text:?}")).collect();
    let (name, arguments) = (identifier(name), arguments.join(", "));
    format!("#[test]\nfn {name}() {{ self::run({arguments}); }}\n")
}

fn module(name: &str, tests: &str) -> String {
    if tests.is_empty() {
        return String::new();
    }
    format!("mod {} {{\nuse super::run;\n{tests}}}\n", identifier(name))
}

fn identifier(name: &str) -> String {
    let name = name.replace(|letter: char| !letter.is_ascii_alphanumeric(), "_");
    let starts_with_digit = name.starts_with(|letter: char| letter.is_ascii_digit());
    let prefix = if starts_with_digit { "_" } else { "r#" };
    format!("{prefix}{}", name.to_ascii_lowercase())
}

fn stem(path: &Path) -> &str {
    let stem = path.file_stem().and_then(|stem| stem.to_str());
    stem.expect("a file name in UTF-8")
}

/// Returns a folder's entries in order.
fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let mut paths: Vec<_> = entries.map(|entry| entry.path()).collect();
    paths.sort();
    paths.into_iter()
}
