//! The lists of words by which the extension guesses what a table, column or key contains, and
//! those for English and Korean grammar.
//!
//! A guess may make a feature omit something, hold it back, or ask the owner. It must never export,
//! erase or exempt anything, except for bookkeeping and personal columns, which get no new word.
//! A new word for secret columns makes `status()` report the databases
//! that already log such a column.

// Columns that store secrets, for `secret.rs`.

/// Words that indicate a secret anywhere in the name of a column.
pub const SECRETS: [&str; 16] = [
    "password",
    "passwd",
    "passphrase",
    "passcode",
    "pwd",
    "secret",
    "secrets",
    "token",
    "otp",
    "totp",
    "salt",
    "credential",
    "credentials",
    "apikey",
    "jwt",
    "cvv",
];

/// Words that indicate a secret when `key` or `keys` follows, as in `api_key`.
pub const WORDS_BEFORE_KEY: [&str; 10] = [
    "api",
    "hashed",
    "private",
    "access",
    "signing",
    "encryption",
    "session",
    "auth",
    "stream",
    "license",
];

/// Words that indicate a secret when `code` or `codes` follows, as in `recovery_codes`.
pub const WORDS_BEFORE_CODE: [&str; 6] = [
    "recovery",
    "backup",
    "reset",
    "verification",
    "confirmation",
    "auth",
];

/// A name that ends with one of these words, such as `password_changed_at`, is not a secret.
pub const METADATA_WORDS: [&str; 14] = [
    "at", "on", "date", "time", "expires", "expiry", "count", "limit", "length", "type", "id",
    "enabled", "required", "used",
];

/// Word endings that indicate a secret in a text column. PostgreSQL folds an unquoted `resetToken`
/// to `resettoken`, which can no longer be split into words.
pub const SECRET_ENDINGS: [&str; 5] = ["token", "tokenhash", "secret", "secretkey", "privatekey"];

/// Names of text columns that store a hashed secret, without their underscores.
pub const HASHED_SECRETS: [&str; 3] = ["passhash", "passcrypt", "rememberdigest"];

/// Last words that may indicate a secret: `mailbox_pass` is one, and `boarding_pass` is not.
pub const AMBIGUOUS_SECRETS: [&str; 3] = ["pass", "pw", "nonce"];

/// Words that a migration adds to the name of a copied column, as in `pin_backup` or `old_pin`.
pub const COPY_WORDS: &str = "copy new old backup bak tmp temp v previous prev former orig original legacy plain raw normalized lower";

// Tables that `audit_tables` omits. The first three lists are compared with a name without its
// separators and plural ending, because Django joins words, as in `account_emailconfirmation`.

/// The endings of tables with secrets that sign a user in, such as `user_sessions`.
pub const SECRET_TABLE_ENDINGS: &str = "session token credential authenticator confirmation otp \
    loginlink signinlink onetimepassword passcode logincode signincode onetimecode otpcode \
    authcode authorizationcode devicecode recoverycode backupcode resetcode confirmationcode \
    smscode emailcode mfacode twofactorcode activationcode otprequest resetrequest";

/// Parts that indicate such a table anywhere in its name, as in `password_reset_requests`.
pub const SECRET_TABLE_PARTS: [&str; 6] = [
    "magiclink",
    "forgotpassword",
    "verification",
    "passwordreset",
    "resetpassword",
    "passwordrecover",
];

/// Endings that indicate such a table only after `oauth`, as in `oauth2_provider_grant`.
pub const OAUTH_TABLE_ENDINGS: [&str; 3] = ["grant", "code", "authorization"];

/// Columns, without their separators, that show a column `code` to be an OAuth authorization code.
pub const OAUTH_COLUMNS: [&str; 2] = ["redirecturi", "codechallenge"];

/// The tables in which migration tools list the migrations that have run.
pub const MIGRATION_TABLES: [&str; 26] = [
    "__diesel_schema_migrations",
    "__drizzle_migrations",
    "__EFMigrationsHistory",
    "_prisma_migrations",
    "_sqlx_migrations",
    "alembic_version",
    "ar_internal_metadata",
    "atlas_schema_revisions",
    "databasechangelog",
    "databasechangeloglock",
    "django_migrations",
    "doctrine_migration_versions",
    "flyway_schema_history",
    "goose_db_version",
    "gorp_migrations",
    "knex_migrations",
    "knex_migrations_lock",
    "kysely_migration",
    "kysely_migration_lock",
    "migrations",
    "mikro_orm_migrations",
    "pgmigrations",
    "schema_migrations",
    "seaql_migrations",
    "SequelizeMeta",
    "typeorm_metadata",
];

// Personal data that an audit log could not erase.

/// The last words of columns that identify a person outside the database.
pub const CONTACT_COLUMNS: [&str; 7] =
    ["email", "mail", "phone", "mobile", "ip", "iban", "username"];

/// Words that may follow one of [`CONTACT_COLUMNS`], as in `phone_number`.
pub const CONTACT_SUFFIXES: [&str; 2] = ["address", "number"];

/// The last words of primary keys that are a person's name.
pub const NAME_KEY_COLUMNS: [&str; 5] = ["name", "nickname", "nick", "login", "handle"];

// Keys to people and personal columns, for the questions of the personal data map.

/// Words for a person who works on a row without owning it, as in `reviewer_id`.
pub const ACTORS: &str = "reviewer assignee approver moderator editor updater modifier checker verifier resolver closer \
                      auditor inspector deleter handler";

/// Verbs that suggest ownership when followed by `by`. `posted_by` identifies the row's owner,
/// whereas `approved_by` does not.
pub const AUTHORSHIP: &str = "created authored written posted owned submitted uploaded sent";

/// A column whose name ends in one of these words may contain a person's id, as `sent_to` does.
pub const ID_WORDS: &str = "id ids uid uuid guid key pk fk ref by to user userid username person member account customer owner \
                        author creator actor sender recipient buyer";

/// The endings, without underscores, of ids that identify a person and often reference no row.
pub const PERSONAL_IDS: &str =
    "taxid vatid nationalid governmentid citizenid passportid deviceid advertisingid";

/// The last words of column names that suggest a copy from a person's row, as in
/// `last_poster_email`.
pub const COPIED: &str = "name username nickname fullname firstname lastname surname displayname slug login handle email phone avatar";

/// Words for the person who has written or owns a row.
pub const WRITERS: &str = "author commenter poster reviewer sender submitter uploader creator owner user member customer guest \
                       created_by posted_by";

/// The endings, without underscores, that mean a person's name even without such a word.
pub const PERSONAL_NAMES: &str =
    "author username nickname fullname firstname lastname surname displayname";

/// The endings, without underscores, of names for personal values that may be stored as numbers.
pub const PERSONAL_NUMBERS: &str = "ip ipaddr ipaddress remoteaddr phone phonenumber telephone";

/// The endings for other personal values. A number such as `sent_emails` is none of them.
pub const PERSONAL_TEXTS: &str = "ips ipv ipaddresses email emails emailaddress emailaddresses phones phonenumbers \
                              useragent fingerprint";

/// The nouns that name a row's own person, whatever the table of people is called.
pub const PLAIN_OWNERS: &str = "user author owner buyer member customer account person";

/// The last words of columns that may be a key without a constraint.
pub const KEY_ENDINGS: [&str; 5] = ["id", "ids", "uid", "uuid", "guid"];

/// Roles of a person that a column's name may state.
pub const PERSON_ROLES: [&str; 6] = ["owner", "author", "creator", "sender", "recipient", "buyer"];

/// The usual names of a table of people.
pub const PEOPLE_TABLES: [&str; 5] = ["users", "people", "members", "accounts", "customers"];

/// The verbs before `by` that do not end in `ed`.
pub const IRREGULAR_PARTICIPLES: [&str; 4] = ["sent", "written", "made", "paid"];

/// The endings of tables that store earlier versions of another table's rows.
pub const VERSION_TABLE_ENDINGS: [&str; 5] = ["version", "revision", "history", "historie", "edit"];

// Columns that give the two ids of a pair different roles.

/// The words that give an id a role, as in `from_user_id`.
pub const DIRECTIONS: [&str; 2] = ["from", "to"];

/// The beginnings of the words for what one person does to another.
pub const ACTIONS: [&str; 10] = [
    "block",
    "follow",
    "invit",
    "like",
    "mute",
    "receiv",
    "recipient",
    "request",
    "sender",
    "subscrib",
];

// Bookkeeping columns, which are the only ones that an undo exempts by their names.

/// The words that may surround `updated` or `modified`, as in `date_last_modified`.
pub const TIME_WORDS: [&str; 5] = ["at", "on", "date", "time", "last"];

/// The beginnings of the words for the time at which a row was saved.
pub const SAVE_TIME_STEMS: [&str; 11] = [
    "chang",
    "edit",
    "modif",
    "mtime",
    "revis",
    "save",
    "stamp",
    "timestamp",
    "touch",
    "updat",
    "writ",
];

/// The words of a key that says who saved a row, such as `updated_by_id`.
pub const EDITOR_WORDS: [&str; 4] = ["by", "editor", "modifier", "updater"];

// Polymorphic keys, for `generic_key.rs`.

/// The last words of columns with a row's id.
pub const ID_ENDINGS: [&str; 3] = ["id", "uuid", "pk"];

/// The words in the columns of Django's generic foreign key that do not describe its role.
pub const GENERIC_KEY_WORDS: [&str; 5] = ["object", "obj", "content", "type", "ct"];

/// The last words of columns that say which table an id refers to.
pub const TABLE_SELECTORS: [&str; 6] = ["type", "ct", "kind", "model", "class", "table"];

// Keys of JSON documents.

/// The keys, in lower case and without underscores, that applications write in place of `sub`.
pub const USER_CLAIMS: [&str; 8] = [
    "actor", "actorid", "id", "sub", "subject", "uid", "user", "userid",
];

/// The keys under which sign-in providers store a user's name, the preferred one first.
pub const SIGNUP_NAME_KEYS: [&str; 5] = [
    "full_name",
    "name",
    "display_name",
    "user_name",
    "preferred_username",
];

/// The same for the link to a user's picture.
pub const SIGNUP_PICTURE_KEYS: [&str; 2] = ["avatar_url", "picture"];

// Grammar and spelling, for `table_name.rs` and `redact/`.

/// English nouns whose plural no ending explains, as (singular, plural).
pub const IRREGULAR_PLURALS: [(&str, &str); 13] = [
    ("person", "people"),
    ("child", "children"),
    ("man", "men"),
    ("medium", "media"),
    ("datum", "data"),
    ("quiz", "quizzes"),
    ("index", "indices"),
    ("vertex", "vertices"),
    ("matrix", "matrices"),
    ("criterion", "criteria"),
    ("curriculum", "curricula"),
    ("alumnus", "alumni"),
    ("knife", "knives"),
];

/// The endings of regular English nouns, as (singular, plural).
pub const PLURAL_ENDINGS: [(&str, &str); 10] = [
    ("", "s"),
    ("y", "ies"),
    ("s", "ses"),
    ("x", "xes"),
    ("z", "zes"),
    ("o", "oes"),
    ("ch", "ches"),
    ("sh", "shes"),
    ("sis", "ses"),
    ("f", "ves"),
];

/// Particles, titles and forms of the copula that Korean appends to a name without a space. A name
/// still matches before one of them, as `민수` does in `민수는`.
pub const KOREAN_ENDINGS: &[&str] = &[
    "은", "는", "이", "가", "을", "를", "의", "에", "와", "과", "도", "만", "랑", "님", "씨", "입",
    "예", "야", "아", "라", "한테", "께", "로", "으로", "였",
];

/// Suffixes of files, systemd units and local hosts. None is a public top-level domain, so a text
/// such as `logo@2x.png` is not an address.
pub const NO_DOMAINS: &[&str] = &[
    "avif",
    "css",
    "gif",
    "jpeg",
    "jpg",
    "js",
    "json",
    "local",
    "localdomain",
    "png",
    "service",
    "socket",
    "svg",
    "timer",
    "ts",
    "webp",
];
