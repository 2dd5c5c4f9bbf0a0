//! A throwaway cluster: its socket lies in its own directory, it listens nowhere else, and it is
//! stopped by the pid that was started. `Database` gives each test a database of its own.

use super::installation::{at_exit, library_is_installed, pg_config};
pub use super::sessions::{at_once, sqlstate, wait_for_connection, wait_until, wait_until_blocked};
use postgres::{Client, Config, NoTls};
use std::collections::HashMap;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Mutex, OnceLock};
use std::time::{Duration, Instant};

pub const CREATE_EXTENSION: &str = "CREATE EXTENSION community_core;";

static NEXT: AtomicU32 = AtomicU32::new(0);
/// The processes to which a test has sent a signal.
static SIGNALLED: Mutex<Vec<i64>> = Mutex::new(Vec::new());

pub struct Cluster {
    pub directory: PathBuf,
    server: Mutex<Option<Child>>,
    /// The names of the databases to copy, by their content.
    templates: Mutex<HashMap<String, String>>,
    /// A cluster that never restarts keeps its connection for [`Cluster::administer`].
    pub(super) administrator: OnceLock<Mutex<Client>>,
}

impl Cluster {
    /// One that a test may crash, restart or reconfigure; gone when it is dropped.
    pub fn private(settings: &[&str]) -> PrivateCluster {
        PrivateCluster(Cluster::start(settings))
    }

    /// A private one whose server runs pg_cron, with its jobs in database postgres.
    pub fn with_pg_cron() -> PrivateCluster {
        Cluster::private(&[
            "shared_preload_libraries = 'pg_cron'",
            "cron.use_background_workers = on",
        ])
    }

    /// Has pg_cron run its jobs now, by a restart, and returns a new connection. The next full minute is a long wait.
    pub fn run_cron_jobs(&self) -> Client {
        let now = "UPDATE cron.job SET schedule = '@reboot'";
        self.connect("postgres", "postgres")
            .batch_execute(now)
            .expect(now);
        self.down("INT");
        self.up();
        self.connect("postgres", "postgres")
    }

    /// A private one whose data directory `fill` makes, a base backup say; not started yet.
    pub fn made_by(fill: impl FnOnce(&Cluster), settings: &[&str]) -> PrivateCluster {
        let cluster = PrivateCluster(Cluster::empty());
        fill(&cluster);
        cluster.configure(settings);
        cluster
    }

    pub(super) fn start(settings: &[&str]) -> Cluster {
        let cluster = Cluster::empty();
        cluster.run(
            "initdb",
            &[
                "--pgdata",
                &cluster.data(),
                "--username",
                "postgres",
                "--auth",
                "trust",
            ],
            &["--encoding", "UTF8", "--locale", "C", "--no-sync"],
        );
        cluster.configure(settings);
        cluster.up();
        cluster
    }

    /// A directory of the server's user, with nothing in it.
    fn empty() -> Cluster {
        library_is_installed();
        let directory = std::env::temp_dir().join(format!(
            "community_core-{}-{}",
            std::process::id(),
            NEXT.fetch_add(1, Ordering::Relaxed)
        ));
        std::fs::create_dir_all(&directory).expect("create the cluster's directory");
        if let Some((uid, gid)) = server_user() {
            std::os::unix::fs::chown(&directory, Some(uid), Some(gid)).expect("chown");
        }
        Cluster {
            directory,
            server: Mutex::new(None),
            templates: Mutex::default(),
            administrator: OnceLock::new(),
        }
    }

    fn configure(&self, settings: &[&str]) {
        let mut configuration = format!(
            "listen_addresses = ''\nunix_socket_directories = '{}'\nmax_prepared_transactions = 10\nfsync = off\n",
            self.directory.display()
        );
        for setting in settings {
            configuration.push_str(setting);
            configuration.push('\n');
        }
        let file = self.directory.join("data/postgresql.auto.conf");
        std::fs::write(file, configuration).expect("write the configuration");
    }

    pub fn data(&self) -> String {
        self.directory.join("data").display().to_string()
    }

    /// Starts the server and waits until it takes connections. After a crash the old server's
    /// backends may need a moment to notice: it is started again until they have.
    pub fn up(&self) {
        let deadline = Instant::now() + Duration::from_secs(60);
        let mut child = self.spawn();
        while self.config("postgres", "postgres").connect(NoTls).is_err() {
            assert!(
                Instant::now() < deadline,
                "the server did not start: {}",
                self.log()
            );
            std::thread::sleep(Duration::from_millis(50));
            if child.try_wait().expect("look at the server").is_some() {
                child = self.spawn();
            }
        }
        *self.server.lock().expect("the server's lock") = Some(child);
    }

    fn spawn(&self) -> Child {
        let log = std::fs::OpenOptions::new()
            .create(true)
            .append(true)
            .open(self.directory.join("log"))
            .expect("open the log");
        self.program("postgres")
            .args(["-D", &self.data()])
            .env("RUST_BACKTRACE", "full")
            .stdin(Stdio::null())
            .stdout(log.try_clone().expect("clone the log's handle"))
            .stderr(log)
            .spawn()
            .expect("start the server")
    }

    /// Stops the server: `INT` is a fast shutdown, `QUIT` and `KILL` are crashes.
    pub fn down(&self, signal: &str) {
        if let Some(mut child) = self.server.lock().expect("the server's lock").take() {
            assert!(send(signal, child.id().into()), "the server was there");
            let _ = child.wait();
        }
    }

    /// A new database, a copy of one to which nobody is connected.
    fn create(&self, template: &str) -> String {
        let name = format!("d{}", NEXT.fetch_add(1, Ordering::Relaxed));
        // Copying the files takes a third of the work of logging each page.
        let create = format!("CREATE DATABASE {name} TEMPLATE {template} STRATEGY FILE_COPY");
        self.administer(&create).expect("create the database");
        name
    }

    /// Runs a statement as the superuser, in database postgres.
    pub(super) fn administer(&self, statement: &str) -> Result<(), postgres::Error> {
        if let Some(kept) = self.administrator.get() {
            return kept.lock().expect("its lock").batch_execute(statement);
        }
        let mut client = self.config("postgres", "postgres").connect(NoTls)?;
        client.batch_execute(statement)
    }

    pub fn log(&self) -> String {
        let bytes = std::fs::read(self.directory.join("log")).unwrap_or_default();
        String::from_utf8_lossy(&bytes).into_owned()
    }

    /// Stops the server and removes its files. Fails if a process has died of a signal that no test sent.
    pub(super) fn remove(&self) {
        self.down("INT");
        let log = self.log();
        let _ = std::fs::remove_dir_all(&self.directory);
        let lines = Vec::from_iter(log.lines());
        if let Some(index) = lines.iter().position(|line| reports_crash(line)) {
            let around = &lines[index.saturating_sub(40)..lines.len().min(index + 5)];
            eprintln!("{}", around.join("\n"));
            assert!(std::thread::panicking(), "the server crashed");
        }
    }

    pub fn config(&self, database: &str, user: &str) -> Config {
        let mut config = Config::new();
        config
            .host_path(&self.directory)
            .dbname(database)
            .user(user);
        config
    }

    pub fn connect(&self, database: &str, user: &str) -> Client {
        self.config(database, user).connect(NoTls).expect("connect")
    }

    /// A program of the server's version, run as the server's user, with PGHOST set.
    /// psql runs as the tests' user instead, because it reads files of the checkout, which may be
    /// in a folder that the server's user cannot enter, such as `/root`.
    pub fn program(&self, name: &str) -> Command {
        let user = if name == "psql" { None } else { server_user() };
        self.command_as(user, bin_directory().join(name))
    }

    fn command_as(
        &self,
        user: Option<(u32, u32)>,
        program: impl AsRef<std::ffi::OsStr>,
    ) -> Command {
        let mut command = Command::new(program);
        let inherited = std::env::var("COMMUNITY_CORE_SQL").unwrap_or_default();
        let sql = format!("{}/sql:{inherited}", self.directory.display());
        if let Some((uid, gid)) = user {
            command.uid(uid).gid(gid);
        }
        command
            .current_dir(&self.directory)
            .env("PGHOST", &self.directory)
            .env("PGUSER", "postgres")
            // Topic files that a test changes; the others are those of the build.
            .env("COMMUNITY_CORE_SQL", sql)
            .env_remove("PGPORT")
            .env_remove("PGDATABASE");
        command
    }

    /// Runs a program to its end; a failure shows what it printed.
    pub fn run(&self, name: &str, arguments: &[&str], more: &[&str]) -> Output {
        let output = self
            .program(name)
            .args(arguments)
            .args(more)
            .output()
            .expect("run the program");
        assert!(
            output.status.success(),
            "{name} {arguments:?} {more:?}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        output
    }

    /// Runs commands of a page in the cluster's directory, with the programs of the server's version.
    pub fn shell(&self, commands: &str) {
        let path = std::env::var("PATH").unwrap_or_default();
        let output = self
            .command_as(server_user(), "sh")
            .env("PATH", format!("{}:{path}", bin_directory().display()))
            .args(["-euc", commands])
            .output()
            .expect("run sh");
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{commands}: {error}");
    }
}

pub struct PrivateCluster(Cluster);

impl std::ops::Deref for PrivateCluster {
    type Target = Cluster;
    fn deref(&self) -> &Cluster {
        &self.0
    }
}

impl Drop for PrivateCluster {
    fn drop(&mut self) {
        self.0.remove();
    }
}

/// A database of one test's own, dropped with the value.
pub struct Database<'a> {
    pub cluster: &'a Cluster,
    pub name: String,
}

impl<'a> Database<'a> {
    /// Empty, without the extension.
    pub fn bare(cluster: &'a Cluster) -> Database<'a> {
        Database::copy(cluster, "template0")
    }

    /// With the extension, `modules` as in the setting community_core.modules.
    pub fn with_modules(cluster: &'a Cluster, modules: &str) -> Database<'a> {
        let create = match modules {
            // The default, whose template the manual's pages need too.
            "all" => CREATE_EXTENSION.to_owned(),
            _ => format!("SET community_core.modules = '{modules}'; {CREATE_EXTENSION}"),
        };
        Database::after(cluster, &create)
    }

    /// Returns an empty database in which `statements` have run. They run once per cluster.
    pub fn after(cluster: &'a Cluster, statements: &str) -> Database<'a> {
        Database::from_template(cluster, statements, || {
            let database = Database::bare(cluster);
            let mut client = database.connect();
            client.batch_execute(statements).expect(statements);
            database
        })
    }

    /// Returns a copy of the database that `build` makes, once per cluster and `content`.
    pub fn from_template(
        cluster: &'a Cluster,
        content: &str,
        build: impl FnOnce() -> Database<'a>,
    ) -> Database<'a> {
        let templates = || cluster.templates.lock().expect("the templates' lock");
        let known = templates().get(content).cloned();
        let template = known.unwrap_or_else(|| {
            // It goes with the cluster.
            let name = std::mem::ManuallyDrop::new(build()).name.clone();
            templates().insert(content.to_owned(), name.clone());
            name
        });
        Database::copy(cluster, &template)
    }

    /// A copy of a database to which nobody is connected.
    pub fn copy(cluster: &'a Cluster, template: &str) -> Database<'a> {
        let name = cluster.create(template);
        Database { cluster, name }
    }

    /// The engines alone.
    pub fn engines() -> Database<'static> {
        Database::with_modules(Cluster::shared(), "none")
    }

    /// Dumps this database and restores it into a new, empty one.
    pub fn restored(&self) -> Database<'a> {
        let file = self.cluster.directory.join(format!("{}.dump", self.name));
        let file = file.display().to_string();
        self.cluster
            .run("pg_dump", &["-Fc", "-f", &file], &[&self.name]);
        let copy = Database::bare(self.cluster);
        self.cluster
            .run("pg_restore", &["-e", "-d", &copy.name], &[&file]);
        copy
    }

    /// A connection as the superuser.
    pub fn connect(&self) -> Client {
        self.cluster.connect(&self.name, "postgres")
    }

    /// A connection that acts as `user` (a uuid), as PostgREST would open it.
    pub fn connect_as(&self, user: &str) -> Client {
        let mut client = self.connect();
        client
            .batch_execute(&format!(
                "SELECT set_config('request.jwt.claims',
                     '{{\"sub\":\"{user}\",\"role\":\"authenticated\"}}', false);
                 SET ROLE authenticated"
            ))
            .expect("become the user");
        client
    }
}

impl Drop for Database<'_> {
    fn drop(&mut self) {
        let drop = format!("DROP DATABASE {} WITH (FORCE)", self.name);
        let _ = self.cluster.administer(&drop);
    }
}

fn reports_crash(line: &str) -> bool {
    let signalled = SIGNALLED.lock().expect("the signalled processes");
    line.contains(") was terminated by signal")
        && !signalled
            .iter()
            .any(|pid| line.contains(&format!("(PID {pid})")))
}

/// Sends a signal, by the shell's own kill: a bare machine has no program of that name. False when
/// there is no such process.
pub fn send(signal: &str, pid: i64) -> bool {
    SIGNALLED.lock().expect("the signalled processes").push(pid);
    Command::new("sh")
        .args(["-c", "kill -s \"$0\" \"$1\"", signal, &pid.to_string()])
        .stderr(Stdio::null())
        .status()
        .expect("run sh")
        .success()
}

/// Returns the path of a data set for real-input tests.
pub fn shared_data(name: &str) -> PathBuf {
    Path::new(env!("CHECKOUT"))
        .join("../shared/data")
        .join(name)
}

pub fn bin_directory() -> PathBuf {
    static FOLDER: OnceLock<PathBuf> = OnceLock::new();
    let find = || pg_config().bin_dir().expect("pg_config --bindir");
    FOLDER.get_or_init(find).clone()
}

/// Returns the folder of install and upgrade scripts.
pub fn extension_directory() -> PathBuf {
    pg_config().extension_dir().expect("pg_config --sharedir")
}

/// Adds a file to that folder until the tests end. All clusters read the folder, so the file appears at once.
pub fn add_extension_file(name: &str, content: &[u8]) {
    let file = extension_directory().join(name);
    let draft = file.with_extension(format!("draft{}", NEXT.fetch_add(1, Ordering::Relaxed)));
    std::fs::write(&draft, content).expect(name);
    std::fs::rename(draft, &file).expect(name);
    at_exit(move || drop(std::fs::remove_file(&file)));
}

/// Returns the folder of libraries.
pub fn library_directory() -> PathBuf {
    pg_config().pkglibdir().expect("pg_config --pkglibdir")
}

pub fn pg_config_program() -> PathBuf {
    pg_config().path().expect("pg_config")
}

/// The user to run a server as when the tests run as root, which Postgres refuses.
pub fn server_user() -> Option<(u32, u32)> {
    // SAFETY: geteuid has no preconditions and cannot fail.
    if unsafe { libc::geteuid() } != 0 {
        return None;
    }
    let name = std::env::var("CARGO_PGRX_TEST_RUNAS").unwrap_or_else(|_| "postgres".to_owned());
    let number = |option: &str| -> u32 {
        let output = Command::new("id")
            .args([option, &name])
            .output()
            .expect("run id");
        String::from_utf8_lossy(&output.stdout)
            .trim()
            .parse()
            .expect("a user id")
    };
    static USER: OnceLock<(u32, u32)> = OnceLock::new();
    Some(*USER.get_or_init(|| (number("-u"), number("-g"))))
}
