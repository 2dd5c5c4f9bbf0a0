//! Reads the `.sql` files of `sql/`, which are embedded in the library.
//!
//! A debug build prefers the files in the folders ("roots") that the environment variable
//! `COMMUNITY_CORE_SQL` lists, so that a new or edited file needs no new build. With the Cargo
//! feature `external_sql`, nothing is embedded, and the folder `community_core_sql` beside the
//! `postgres` executable is a root.

use include_dir::{Dir, DirEntry};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The embedded folders of `sql/`. The update scripts and the extension's own SQL are omitted,
/// because PostgreSQL reads them from its own directory.
#[cfg(not(feature = "external_sql"))]
static EMBEDDED: &[(&str, Dir)] = {
    use include_dir::include_dir;
    &[
        ("common", include_dir!("$CARGO_MANIFEST_DIR/sql/common")),
        (
            "extension/migrations",
            include_dir!("$CARGO_MANIFEST_DIR/sql/extension/migrations"),
        ),
        ("forum", include_dir!("$CARGO_MANIFEST_DIR/sql/forum")),
        ("founders", include_dir!("$CARGO_MANIFEST_DIR/sql/founders")),
        ("identity", include_dir!("$CARGO_MANIFEST_DIR/sql/identity")),
        ("linkup", include_dir!("$CARGO_MANIFEST_DIR/sql/linkup")),
        ("spaces", include_dir!("$CARGO_MANIFEST_DIR/sql/spaces")),
        ("tenancy", include_dir!("$CARGO_MANIFEST_DIR/sql/tenancy")),
    ]
};
#[cfg(feature = "external_sql")]
static EMBEDDED: &[(&str, Dir)] = &[];

/// Maps a path relative to `sql/` to the file's contents.
type Files = BTreeMap<PathBuf, String>;

/// Returns the texts of the files in `folder` itself, ordered by name.
pub fn directly_in(folder: &str) -> Vec<String> {
    let mut files = read(folder);
    files.retain(|path, _| path.parent() == Some(Path::new(folder)));
    files.into_values().collect()
}

/// Returns the texts of the files in `folder` and its subfolders, ordered by file name alone.
pub fn below(folder: &str) -> Vec<String> {
    let mut files: Vec<_> = read(folder).into_iter().collect();
    files.sort_by(|(one, _), (other, _)| one.file_name().cmp(&other.file_name()));
    files.into_iter().map(|(_, text)| text).collect()
}

/// Returns the text of the file `name` in `folder`, if it exists.
pub fn text(folder: &str, name: &str) -> Option<String> {
    read(folder).remove(&Path::new(folder).join(name))
}

/// Returns the names of the direct subfolders of `folder` that have an SQL file at any depth.
pub fn subfolders(folder: &str) -> BTreeSet<String> {
    let name = |path: PathBuf| {
        let inner = path.strip_prefix(folder).ok()?.parent()?.iter().next()?;
        Some(inner.to_string_lossy().into_owned())
    };
    read(folder).into_keys().filter_map(name).collect()
}

fn read(folder: &str) -> Files {
    let mut files = Files::new();
    let mut roots = Vec::new();
    if cfg!(debug_assertions)
        && let Some(paths) = std::env::var_os("COMMUNITY_CORE_SQL")
    {
        roots.extend(std::env::split_paths(&paths));
    }
    if cfg!(feature = "external_sql") {
        roots.extend(
            std::env::current_exe().map(|server| server.with_file_name("community_core_sql")),
        );
    }
    // A unit test does not run inside the `postgres` executable, so it reads the source tree.
    #[cfg(all(test, feature = "external_sql"))]
    roots.push(Path::new(env!("CARGO_MANIFEST_DIR")).join("sql"));

    // A root with the subfolder `extension` is a complete copy of `sql/`. Ignore the embedded files
    // then, or a file that was deleted from the root would still be returned.
    let has_checkout = roots.iter().any(|root| root.join("extension").is_dir());
    if !has_checkout {
        for (base, embedded) in EMBEDDED {
            add_embedded(Path::new(base), embedded, Path::new(folder), &mut files);
        }
    }

    // Add the first root last, so that its files overwrite those of the other roots.
    for root in roots.iter().rev() {
        add_from_disk(root, Path::new(folder), &mut files);
    }
    files.retain(|path, _| path.extension().is_some_and(|suffix| suffix == "sql"));
    files
}

/// Adds the files of `embedded` that are below `wanted`. Their own paths are relative to `base`.
fn add_embedded(base: &Path, embedded: &Dir, wanted: &Path, files: &mut Files) {
    let folder = base.join(embedded.path());
    if !folder.starts_with(wanted) && !wanted.starts_with(&folder) {
        return;
    }

    for entry in embedded.entries() {
        match entry {
            DirEntry::Dir(inner) => add_embedded(base, inner, wanted, files),
            DirEntry::File(file) if folder.starts_with(wanted) => {
                let path = base.join(file.path());
                files.extend(file.contents_utf8().map(|text| (path, text.to_owned())));
            }
            DirEntry::File(_) => {}
        }
    }
}

fn add_from_disk(root: &Path, path: &Path, files: &mut Files) {
    if let Ok(entries) = std::fs::read_dir(root.join(path)) {
        for entry in entries.flatten() {
            add_from_disk(root, &path.join(entry.file_name()), files);
        }
    } else if let Ok(text) = std::fs::read_to_string(root.join(path)) {
        files.insert(path.to_owned(), text);
    }
}
