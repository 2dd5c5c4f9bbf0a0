-- A stored release holds these beside the sample rows: a second copy of a module, the other engines on tables of the
-- application, and the checkpoint and exports that it would keep outside.
SELECT community_core.install_module('forum', 'second');
INSERT INTO second.community_posts (author_id, content) SELECT id, 'Café number ' || right(id::text, 2) FROM auth.users;
INSERT INTO second.community_post_likes (post_id, user_id) SELECT id, author_id FROM second.community_posts;

CREATE TABLE shop.customers (id int PRIMARY KEY, name text, plan text, password_hash text, created_at timestamptz DEFAULT now());
CREATE TABLE shop.history (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, user_id uuid, operation text, table_name text,
                           record_id text, old_data jsonb, new_data jsonb, created_at timestamptz DEFAULT now());
SELECT community_core.create_audit_log('shop.history', erasable => '{user_id,old_data,new_data}');
SELECT community_core.audit_changes('shop.customers', 'shop.history', exclude => '{password_hash}', erasable => false);
SELECT community_core.protect_columns('shop.customers', server => '{created_at}');
INSERT INTO shop.customers VALUES (1, 'Ada', 'free', 'secret'), (2, 'Ben', 'free', 'secret');
ALTER TABLE shop.history ADD COLUMN channel text DEFAULT 'web';
UPDATE shop.customers SET plan = 'paid' WHERE id = 1;

CREATE TABLE shop.friends (a int, b int, PRIMARY KEY (a, b));
SELECT community_core.create_canonical_pair('shop.friends', 'a', 'b');
INSERT INTO shop.friends VALUES (2, 1);
CREATE TABLE shop.choices (event int NOT NULL, chooser int NOT NULL, target int NOT NULL, choice boolean NOT NULL, UNIQUE (event, chooser, target));
CREATE TABLE shop.contacts (event int NOT NULL, a int NOT NULL, b int NOT NULL, UNIQUE (event, a, b), CHECK (a < b));
SELECT community_core.create_mutual_choice('shop.choices', scope => '{event}', chooser => 'chooser', target => 'target',
                                           choice => 'choice', matches => 'shop.contacts');
INSERT INTO shop.choices VALUES (1, 7, 3, true), (1, 3, 7, true), (1, 7, 4, true);

CREATE TABLE shop.consent_preferences (user_id uuid, category text, enabled boolean, PRIMARY KEY (user_id, category));
CREATE TABLE shop.scores (user_id uuid PRIMARY KEY, score numeric, team text, observed_at timestamptz DEFAULT now());
INSERT INTO shop.scores SELECT md5(n::text)::uuid, 20 + n, 'team ' || n % 2 FROM generate_series(1, 60) AS n;
INSERT INTO shop.consent_preferences SELECT user_id, 'benchmarks', true FROM shop.scores;
SELECT community_core.create_benchmark('shop.by_team', 'SELECT user_id AS subject, score AS value, observed_at, team FROM shop.scores',
    dimensions => '{team}', minimum => 0, maximum => 100, watch => '{"shop.scores": "user_id"}');
SELECT community_core.refresh_benchmark('shop.by_team');

-- Rollups of each timing, one of them not yet validated.
CREATE TABLE shop.members (id bigint PRIMARY KEY, name text, spent numeric NOT NULL DEFAULT 0, largest numeric, last_order bigint);
CREATE TABLE shop.orders (id bigint PRIMARY KEY, member_id bigint REFERENCES shop.members ON DELETE CASCADE, amount numeric, placed_on date);
CREATE INDEX ON shop.orders (member_id, placed_on);
CREATE INDEX ON shop.orders (member_id, amount);
INSERT INTO shop.members SELECT n, 'Member ' || n FROM generate_series(1, 30) AS n;
SELECT community_core.create_rollup('shop.members', 'spent', 'sum(amount)', 'shop.orders', at_commit => true);
SELECT community_core.create_rollup('shop.members', 'last_order', 'last(id ORDER BY placed_on)', 'shop.orders', filter => 'placed_on > ''2026-01-02''');
INSERT INTO shop.orders SELECT n, 1 + n % 30, n, date '2026-01-01' + n FROM generate_series(1, 90) AS n;
SELECT community_core.create_rollup('shop.members', 'largest', 'max(amount)', 'shop.orders', validate => false);

-- A default log in a side schema, with lanes, a cut, a note and an erased person of the application's own.
SET community_core.side_schema = 'shop_side';
SELECT community_core.declare_people('shop.members');
SELECT community_core.audit_changes('shop.orders', erasable => true);
SELECT community_core.set_option('shop_side.audit_log', 'lanes', '4');
UPDATE shop.orders SET amount = amount + 1;
SELECT community_core.set_option('shop_side.audit_log', 'keep', '1 microsecond');
CALL community_core.cut_audit_log('shop_side.audit_log');
SELECT community_core.set_option('shop_side.audit_log', 'keep', '7 years');
UPDATE shop.orders SET amount = amount + 1 WHERE id <= 10;
SELECT community_core.set_option('shop_side.audit_log', 'erase_after', '0');
DELETE FROM shop.members WHERE id = 2;
SELECT community_core.seal_audit_note('shop_side.audit_log', 'Checked by the auditor.');

-- Entries of changed columns, across a migration and an undo. Lines follow their cart without a foreign key.
CREATE TABLE shop.carts (id int PRIMARY KEY, member_id bigint REFERENCES shop.members, name text, wish text);
CREATE TABLE shop.cart_lines (id int PRIMARY KEY, cart_id int, title text);
SELECT community_core.declare_rows('shop.carts', 'member_id', 'own');
SELECT community_core.declare_parent('shop.cart_lines', 'cart_id', 'shop.carts');
SELECT community_core.audit_changes(target, erasable => true) FROM unnest('{shop.carts,shop.cart_lines}'::regclass[]) AS target;
SELECT community_core.set_option('shop.carts', 'record', 'changes');
INSERT INTO shop.carts VALUES (1, 3, 'Books', 'soon'), (2, 4, 'Tools', 'wrapped');
INSERT INTO shop.cart_lines VALUES (1, 1, 'Atlas'), (2, 2, 'Saw');
ALTER TABLE shop.carts RENAME wish TO remark;
UPDATE shop.carts SET remark = 'never';
SELECT community_core.undo_transaction('shop.carts', entry) FROM community_core.audit_history('shop.carts', '1') WHERE operation = 'UPDATE';
SELECT community_core.erase_person('shop.members', '4');

-- The bounds of a partition that left and of a truncated default one, and a column that names nobody.
CREATE TABLE shop.visits (id int PRIMARY KEY, member_id bigint) PARTITION BY RANGE (id);
CREATE TABLE shop.early_visits PARTITION OF shop.visits FOR VALUES FROM (0) TO (10);
CREATE TABLE shop.other_visits PARTITION OF shop.visits DEFAULT;
SELECT community_core.declare_personal_data('shop.visits', 'member_id', holds => 'nobody');
SELECT community_core.audit_changes('shop.visits', 'shop_side.audit_log');
INSERT INTO shop.visits VALUES (1), (11);
DROP TABLE shop.early_visits;
TRUNCATE shop.other_visits;
INSERT INTO shop.visits VALUES (12);

-- A trigger that was off, and an entry that was sealed late.
ALTER TABLE shop.cart_lines DISABLE TRIGGER audit_record_insert;
ALTER TABLE shop.cart_lines ENABLE TRIGGER audit_record_insert;
SET session_replication_role = replica;
INSERT INTO shop.history (operation, table_name) VALUES ('IMPORT', 'prices');
RESET session_replication_role;
SELECT community_core.seal_audit('shop.history');

-- A hold comes after the erasures, which it would refuse.
SELECT community_core.set_option('shop_side.audit_log', 'hold', 'A dispute');

-- A survey with a series for each question.
CREATE TABLE shop.answers (member_id bigint, question text, team text, stars int, given_at timestamptz DEFAULT now(), PRIMARY KEY (member_id, question));
CREATE TABLE shop.consents (user_id bigint, category text, enabled boolean, PRIMARY KEY (user_id, category));
INSERT INTO shop.answers SELECT id, question, 'team ' || id % 2, 1 + id % 5 FROM shop.members, unnest('{pay,workload}'::text[]) AS question;
INSERT INTO shop.consents SELECT id, 'benchmarks', true FROM shop.members;
SELECT community_core.create_benchmark('survey',
    'SELECT member_id AS subject, stars AS value, given_at AS observed_at, question AS series, team FROM shop.answers',
    dimensions => '{team}', consent => 'shop.consents', minimum => 1, maximum => 5, watch => '{"shop.answers": "member_id"}');
SELECT community_core.set_option('shop_side.survey', 'unanimous', 'show');
SELECT community_core.refresh_benchmark('shop_side.survey');
RESET community_core.side_schema;

-- An application that one call records, with an owned row, a skipped table, a restored row and a dropped table.
CREATE SCHEMA club;
CREATE TABLE club.addresses (id int PRIMARY KEY, street text);
CREATE TABLE club.players (id text PRIMARY KEY, address_id int REFERENCES club.addresses, rating int, team text, shares boolean, api_token text);
CREATE TABLE club.diaries (id int PRIMARY KEY, player_id text REFERENCES club.players ON DELETE CASCADE, body text);
CREATE TABLE club.jobs (id int PRIMARY KEY);
SELECT community_core.audit_tables(schema => 'club', skip => '{jobs}');
SELECT community_core.declare_people('club.players');
SELECT community_core.declare_personal_data('club.players', 'address_id', holds => 'owned');
INSERT INTO club.addresses SELECT n, 'Lane ' || n FROM generate_series(1, 40) AS n;
INSERT INTO club.players SELECT 'p' || n, n, n, 'team ' || n % 2, n > 2 FROM generate_series(1, 40) AS n;
INSERT INTO club.diaries VALUES (1, 'p1', 'Lost twice'), (2, 'p2', 'Won once');
UPDATE club.addresses SET street = 'Unknown' WHERE id = 3;
SELECT community_core.restore_row('club.addresses', '3', entry) FROM community_core.audit_history('club.addresses', '3') WHERE operation = 'INSERT';
DROP TABLE club.diaries;
SELECT community_core.set_option('club_audit.audit_log', 'erase_after', '0');
DELETE FROM club.players WHERE id = 'p1';

-- A benchmark whose consent is a view.
CREATE VIEW club.consents AS SELECT id AS user_id, 'benchmarks' AS category, shares AS enabled FROM club.players;
SELECT community_core.create_benchmark('club.ratings', 'SELECT id AS subject, rating AS value, now() AS observed_at, team FROM club.players',
    dimensions => '{team}', consent => 'club.consents', minimum => 0, maximum => 100, watch => '{"club.players": "id"}');
SELECT community_core.refresh_benchmark('club.ratings');

-- A deletion and an expiry that wait for the end of a hold.
CREATE TABLE club.visits (id int PRIMARY KEY, note text, created_at timestamptz);
SELECT community_core.audit_tables(schema => 'club');
INSERT INTO club.visits VALUES (1, 'First', '2020-01-01');
SELECT community_core.create_retention_policy('club.visits', 'created_at', '1 year', 'delete');
SELECT community_core.set_option('club.visits', 'erase_log', 'on');
SELECT community_core.set_option('club_audit.audit_log', 'hold', 'An inquiry');
DELETE FROM club.players WHERE id = 'p2';
CALL community_core.apply_retention();

-- A converted column, a new primary key, one order for several rows, accepted findings, and remembered former names.
CREATE SCHEMA choir;
CREATE TABLE choir.singers (id int PRIMARY KEY, name text, fee numeric(6, 1), settings jsonb);
CREATE TABLE choir.parts (id int PRIMARY KEY, singer_id int NOT NULL REFERENCES choir.singers ON DELETE CASCADE, title text);
INSERT INTO choir.singers SELECT n, 'Singer ' || n, n FROM generate_series(1, 3) AS n;
INSERT INTO choir.parts VALUES (10, 3, 'Older than the log');
SELECT community_core.audit_tables(schema => 'choir');
SELECT community_core.declare_people('choir.singers');
UPDATE choir.parts SET title = 'Of nobody known';
TRUNCATE choir.parts;
SELECT community_core.settle_leftovers('choir.parts', 'accept_unknown');
INSERT INTO choir.parts SELECT n, 1 + n % 2, 'Part ' || n FROM generate_series(1, 6) AS n;
UPDATE choir.singers SET fee = fee + 1, settings = '{"smtp_password": "only an example"}';
SELECT community_core.set_option('choir_audit.audit_log', 'accepted', 'choir.singers.settings');
ALTER TABLE choir.singers ALTER fee TYPE numeric(8, 2);
ALTER TABLE choir.parts DROP CONSTRAINT parts_pkey, ADD number bigint GENERATED BY DEFAULT AS IDENTITY (START 3) PRIMARY KEY;
UPDATE choir.parts SET title = upper(title);
SELECT community_core.set_option('choir_audit.audit_log', 'erase_after', '0');
DELETE FROM choir.singers WHERE id = 1;
ALTER TABLE choir.parts RENAME TO voices;
ALTER VIEW club.consents RENAME TO agreements;
SELECT community_core.run_maintenance_task('find_leftovers choir_audit.audit_log');

-- Long and compact seals in one log. The compact ones have two owners, an id inside a document, and a column without a fixed code.
CREATE TABLE shop.reviews (id int PRIMARY KEY, actor_id uuid, context text, reviewer uuid, new_data jsonb);
SELECT community_core.create_audit_log('shop.reviews', erasable => '{actor_id,context,reviewer,new_data}');
INSERT INTO shop.reviews VALUES (1, md5('author 1')::uuid, 'request 1');
SELECT community_core.set_option('shop.reviews', 'compact_seals', 'on');
INSERT INTO shop.reviews SELECT n, md5('author ' || n)::uuid, 'request ' || n, md5('reviewer')::uuid, jsonb_build_array(md5('author 1')::uuid)
FROM generate_series(2, 4) AS n;
SELECT community_core.erase_audit_actor(md5('author 2')::uuid::text, 'shop.reviews');
-- A default log has compact seals, and an index on the hash of each context.
SET community_core.audit_context = 'request 5';
UPDATE choir.singers SET fee = fee + 1 WHERE id = 2;
RESET community_core.audit_context;

-- A benchmark of one table, with stored counts of the values outside its range.
CREATE TABLE shop.staff (id int PRIMARY KEY, salary int, city text, shares boolean);
INSERT INTO shop.staff SELECT n, 30 + n, 'city ' || n % 2, true FROM generate_series(1, 100) AS n;
SELECT community_core.benchmark_table('shop.pay', target => 'shop.staff', subject => 'id', value => 'salary',
    consent => 'shares', dimensions => '{city}', minimum => 0, maximum => 100);
SELECT community_core.set_option('shop.pay', 'max_error', '0.1');

-- A request that was undone except for a later value.
SET community_core.audit_context = 'request 6';
UPDATE choir.singers SET fee = 0, name = 'Renamed' WHERE id = 3;
RESET community_core.audit_context;
UPDATE choir.singers SET fee = 9 WHERE id = 3;
SELECT community_core.revert_changes('choir.singers', entry, confirm => '{partial}')
FROM community_core.audit_history('choir.singers', '3') WHERE context = 'request 6';

-- A dropped foreign key that erasures no longer follow.
ALTER TABLE choir.voices ADD coach_id int REFERENCES choir.singers;
UPDATE choir.voices SET coach_id = 3;
ALTER TABLE choir.voices DROP CONSTRAINT voices_coach_id_fkey;
SELECT community_core.undeclare_personal_data('choir.voices', 'coach_id');

-- The last run of the daily task analyze_log, which applies only to logs with planner statistics.
ANALYZE choir_audit.audit_log;
SELECT community_core.run_maintenance_task('analyze_log choir_audit.audit_log');

-- A bracket view of an audited table, with a withdrawal that no undo may revert unasked.
CREATE TABLE choir.tutors (id int PRIMARY KEY, rate int, city text, shares boolean);
INSERT INTO choir.tutors SELECT n, 30 + n, 'city ' || n % 2, true FROM generate_series(1, 20) AS n;
SELECT community_core.audit_tables(schema => 'choir');
SELECT community_core.create_bracket_view('choir.rates', 'choir.tutors', 'id', 'rate', 'shares', '{30,40,50}', '{city}');
UPDATE choir.tutors SET shares = false WHERE id = 1;

-- A copied value, a count, and answers of declare_rows.
CREATE SCHEMA library;
CREATE TABLE library.readers (id int PRIMARY KEY, name text, loans int NOT NULL DEFAULT 0);
CREATE TABLE library.books (id int PRIMARY KEY, deleted_at timestamptz);
CREATE TABLE library.loans (id int PRIMARY KEY, book_id int NOT NULL REFERENCES library.books, is_live boolean,
    reader_id int NOT NULL REFERENCES library.readers ON DELETE CASCADE, clerk_id int REFERENCES library.readers ON DELETE SET NULL);
CREATE INDEX ON library.loans (book_id);
CREATE INDEX ON library.loans (reader_id);
CREATE TABLE library.reminders (id int PRIMARY KEY, loan_id int NOT NULL REFERENCES library.loans ON DELETE CASCADE, body text);
INSERT INTO library.books VALUES (1, NULL), (2, '2020-01-01');
SELECT community_core.audit_tables(schema => 'library');
SELECT community_core.declare_people('library.readers');
SELECT community_core.declare_rows('library.loans', 'reader_id', 'own'), community_core.declare_rows('library.loans', 'clerk_id', 'no'),
       community_core.declare_rows('library.reminders', 'loan_id', 'shared');
SELECT community_core.create_rollup('library.loans', 'is_live', 'max(deleted_at IS NULL)', 'library.books', '{id}', '{book_id}');
INSERT INTO library.readers SELECT n, 'Reader ' || n FROM generate_series(1, 3) AS n;
INSERT INTO library.loans (id, book_id, reader_id, clerk_id) SELECT n, 1 + n % 2, n, 3 FROM generate_series(1, 3) AS n;
INSERT INTO library.reminders SELECT id, id, 'Overdue' FROM library.loans;
SELECT community_core.create_rollup('library.readers', 'loans', 'count(*)', 'library.loans', '{reader_id}');

-- An erasure that waits, so that the deletion can still be reverted.
SELECT community_core.set_option('library_audit.audit_log', 'erase_after', '28 days');
DELETE FROM library.readers WHERE id = 1;

-- A marked person who waits, a personal column, the people as actors, and a column that is no reference.
CREATE SCHEMA guild;
CREATE TABLE guild.members (id int PRIMARY KEY, name text, fee int, deleted_at timestamptz);
CREATE TABLE guild.profiles (id int PRIMARY KEY, member_id int NOT NULL UNIQUE REFERENCES guild.members ON DELETE CASCADE);
CREATE TABLE guild.consents (profile_id int PRIMARY KEY REFERENCES guild.profiles ON DELETE CASCADE);
CREATE TABLE guild.notes (id int PRIMARY KEY, member_id int REFERENCES guild.members ON DELETE SET NULL, signature text, old_note_id int);
SELECT community_core.audit_tables(schema => 'guild');
SELECT community_core.declare_people('guild.members');
SELECT community_core.declare_rows('guild.consents', 'profile_id', 'own'), community_core.declare_rows('guild.notes', 'member_id', 'shared'),
       community_core.declare_rows('guild.notes', 'signature', 'personal');
SELECT community_core.set_option('guild.members', 'is_actor', 'on'),
       community_core.set_option('guild.members', 'deleted_if', 'deleted_at IS NOT NULL'),
       community_core.set_option('guild_audit.audit_log', 'erase_after', '28 days'),
       community_core.set_option('guild_audit.audit_log', 'ignore_references', 'guild.notes.old_note_id');
INSERT INTO guild.members SELECT n, 'Member ' || n, 30 + n FROM generate_series(1, 20) AS n;
INSERT INTO guild.profiles SELECT 100 + id, id FROM guild.members;
INSERT INTO guild.consents SELECT id FROM guild.profiles;
INSERT INTO guild.notes VALUES (1, 1, 'Member 1', 1);
UPDATE guild.members SET name = NULL, deleted_at = now() WHERE id = 1;
UPDATE guild.notes SET signature = NULL;

-- An answer for one of two keys, which stores the other key's default as unanswered.
CREATE TABLE guild.gifts (id int PRIMARY KEY, giver_id int REFERENCES guild.members ON DELETE SET NULL,
    taker_id int REFERENCES guild.members ON DELETE SET NULL);
SELECT community_core.audit_tables(schema => 'guild');
SELECT community_core.declare_rows('guild.gifts', 'giver_id', 'shared');
INSERT INTO guild.gifts VALUES (1, 2, 3);

-- A dropped personal column.
ALTER TABLE guild.notes ADD ip inet;
UPDATE guild.notes SET ip = '192.0.2.1';
ALTER TABLE guild.notes DROP ip;

-- A benchmark over a view that finds the consent through a profile, and one with the option brackets.
CREATE VIEW guild.fees WITH (security_invoker) AS
SELECT m.id, m.fee, EXISTS (SELECT FROM guild.consents c WHERE c.profile_id = p.id) AS agrees
FROM guild.members m JOIN guild.profiles p ON p.member_id = m.id;
SELECT community_core.benchmark_table('guild.average_fee', 'guild.fees', 'id', 'fee', 'agrees');
CREATE TABLE guild.guests (id int PRIMARY KEY, age int, shares boolean);
SELECT community_core.benchmark_table('guild.guest_ages', 'guild.guests', 'id', 'age', 'shares');
SELECT community_core.set_option('guild.guest_ages', 'brackets', '{20,25,30,35,40}');
INSERT INTO guild.guests SELECT n, 19 + n, true FROM generate_series(1, 20) AS n;

-- A secret setting, a dropped table with row-level security, and an exclusion that is renamed while auditing is stopped.
CREATE SCHEMA hotel;
CREATE TABLE hotel.settings (name text PRIMARY KEY, value text);
CREATE TABLE hotel.complaints (id int PRIMARY KEY, body text);
ALTER TABLE hotel.complaints ENABLE ROW LEVEL SECURITY;
CREATE TABLE hotel.safes (id int PRIMARY KEY, digits text);
CREATE TABLE hotel.guests (id int PRIMARY KEY, name text, age int, shares boolean, left_at timestamptz);
CREATE TABLE hotel.remarks (id int PRIMARY KEY, writer int, writer_type text, body text);
SELECT community_core.audit_tables(schema => 'hotel', exclude => '{safes.digits}');
INSERT INTO hotel.settings VALUES ('api_token', 'only an example'), ('theme', 'dark');
INSERT INTO hotel.complaints VALUES (1, 'Too loud');
DROP TABLE hotel.complaints;
SELECT community_core.stop_audit_changes('hotel.safes');
ALTER TABLE hotel.safes RENAME digits TO combination;

-- An undo under the application's own context.
UPDATE hotel.settings SET value = 'light' WHERE name = 'theme';
SET community_core.audit_context = 'request 7';
SELECT community_core.undo_transaction('hotel.settings', entry) FROM community_core.audit_history('hotel.settings', 'theme') WHERE operation = 'UPDATE';
RESET community_core.audit_context;

-- A dropped benchmark that has published, and a dropped table whose key had a condition.
INSERT INTO hotel.guests SELECT n, 'Guest ' || n, 30 + n, true FROM generate_series(1, 40) AS n;
SELECT community_core.benchmark_table('hotel.ages', 'hotel.guests', 'id', 'age', 'shares');
SELECT community_core.drop_benchmark('hotel.ages');
SELECT community_core.declare_people('hotel.guests');
SELECT community_core.declare_parent('hotel.remarks', 'writer', 'hotel.guests');
SELECT community_core.declare_personal_data('hotel.remarks', 'writer', holds => 'person', condition => $$writer_type = 'Guest'$$);
INSERT INTO hotel.remarks VALUES (1, 1, 'Guest', 'Quiet'), (2, 1, 'Clerk', 'Paid');
DROP TABLE hotel.remarks;

-- A marked person who is erased, and whose later writes maintain() looks for.
SELECT community_core.set_option('hotel.guests', 'deleted_if', 'left_at IS NOT NULL');
UPDATE hotel.guests SET name = NULL, left_at = now() WHERE id = 2;
SELECT community_core.erase_person('hotel.guests', '2');

-- The rules of a dropped column, a protected key beside a trigger, and a count that ignores a foreign key.
CREATE TABLE hotel.rooms (id serial PRIMARY KEY, number int UNIQUE, label text, motto text, stays int NOT NULL DEFAULT 0);
CREATE FUNCTION hotel.label_room() RETURNS trigger LANGUAGE plpgsql SET search_path = '' AS $$ BEGIN NEW.label := 'Room ' || NEW.number; RETURN NEW; END $$;
CREATE TRIGGER label_room BEFORE INSERT ON hotel.rooms FOR EACH ROW EXECUTE FUNCTION hotel.label_room();
SELECT community_core.protect_columns('hotel.rooms', server => '{id,motto}');
SELECT community_core.create_value_rules('hotel.rooms', '{"label": "text 20", "motto": "text 40"}');
ALTER TABLE hotel.rooms DROP motto;
CREATE TABLE hotel.stays (id int PRIMARY KEY, room int REFERENCES hotel.rooms);
CREATE INDEX ON hotel.stays (room);
SELECT community_core.create_rollup('hotel.rooms', 'stays', 'count(*)', 'hotel.stays', '{room}', '{number}');
INSERT INTO hotel.rooms (number) VALUES (2), (1);
INSERT INTO hotel.stays VALUES (1, 1);

-- A founder who has deleted her profile.
DELETE FROM founders.community_profiles WHERE user_id = '00000000-0000-4000-8000-000000000002';

\ir stored_since_0_15_0.sql
\ir imported.sql
\ir adopted.sql

DO $$
BEGIN
    ASSERT EXISTS (TABLE founders_private.deleted_profiles), 'no deleted profile is stored';
    ASSERT NOT EXISTS (SELECT FROM pg_policies WHERE schemaname = 'agency' AND 'authenticated' = ANY (roles)), 'no access is withheld';
    ASSERT EXISTS (SELECT FROM shop.pay_benchmark b WHERE b::text ~ 'outside'), 'no count of values outside the range is stored';
    ASSERT EXISTS (SELECT FROM community_state.former_link WHERE link ? 'is_forgotten'), 'no forgotten link is stored';
    ASSERT EXISTS (SELECT FROM community_state.erasure WHERE keys @? '$[*].stamp'), 'no erasure has its time and table';
    ASSERT EXISTS (SELECT FROM community_state.daily_check WHERE name = 'analyze_log'), 'no run of analyze_log is stored';
    ASSERT EXISTS (TABLE community_state.waiting_erasure), 'no waiting erasure is stored';
    ASSERT EXISTS (SELECT FROM community_state.waiting_erasure WHERE is_mark), 'no marked person is stored';
    ASSERT EXISTS (SELECT FROM community_state.rule WHERE argument ~ 'unanswered'), 'no unanswered key is stored';
    ASSERT EXISTS (TABLE guild.average_fee) AND EXISTS (TABLE guild.guest_ages), 'a benchmark of the guild is empty';
    ASSERT to_regclass('library_audit.audit_log_seal_hashtext_idx') IS NOT NULL, 'no log has B-trees on its owners';
    ASSERT EXISTS (TABLE community_state.undo_call), 'no call of an undo is stored';
    ASSERT EXISTS (TABLE community_state.late_write), 'no search for late writes is stored';
    ASSERT EXISTS (SELECT FROM community_state.rule WHERE kind = 'drop_benchmark'), 'no dropped benchmark is stored';
    ASSERT EXISTS (SELECT FROM community_state.former_link WHERE link ? 'met_by'), 'no former condition is stored';
    ASSERT EXISTS (SELECT FROM hotel_audit.audit_log_seal s WHERE s::text ~ 'limited'), 'no dropped table has its policies noted';
    ASSERT EXISTS (SELECT FROM market.churn_groups WHERE bracket_counts <> '{}'), 'no counts of brackets are stored';
    ASSERT EXISTS (TABLE market.churn_queue), 'no withdrawal is newer than the counts of brackets';
    ASSERT EXISTS (SELECT FROM market.scores_people WHERE bucket = 'Infinity'), 'no bracket outside the range is stored';
    ASSERT EXISTS (SELECT FROM community_state.rule WHERE argument ~ '"is_auxiliary": ?true'), 'no published divisor is stored';
    ASSERT EXISTS (SELECT FROM studio_audit.audit_log WHERE new_data ? ''), 'no entry names a changed excluded column';
    ASSERT EXISTS (SELECT FROM community_state.erasure WHERE keys -> 0 ? 'unfinished'), 'no erasure waits for an answer';
    ASSERT EXISTS (SELECT FROM studio_audit.audit_log_seal s WHERE s::text ~ 'forced'), 'no dropped table had forced policies';
    ASSERT EXISTS (SELECT FROM linkup.stripe_events WHERE payload::text ~ 'customer_details'), 'no checkout is stored whole';
    ASSERT (SELECT bool_and(EXISTS (SELECT FROM pg_trigger t WHERE pg_get_triggerdef(t.oid) ~ word))
            FROM unnest(ARRAY['"settings"', '"secrets"', 'renamed_exclusions', '"absent":\{', '_protect_keys', 'ignores_foreign_key', 'erases_log',
                              'default_edges', '"period"', 'subjects_are_users', 'has_plain_answers', 'is_plain', 'follows_types',
                              'former_exclusions', 'may_log_tokens', '!protect_rollups', '"accepted":"from_id']) AS word),
        'an argument of a trigger is not stored';
END $$;

-- After this grant, which the manual shows for a migration role, the dump names every routine. Every server has pg_monitor.
GRANT EXECUTE ON ALL ROUTINES IN SCHEMA community_core TO pg_monitor;

CREATE TABLE public.kept_checkpoint AS SELECT community_core.audit_checkpoint() AS checkpoint;
CREATE TABLE public.kept_exports AS
SELECT l.log, e.number, e.line FROM community_core.audit_logs() l, community_core.export_audit(l.log::regclass) WITH ORDINALITY AS e (line, number);
