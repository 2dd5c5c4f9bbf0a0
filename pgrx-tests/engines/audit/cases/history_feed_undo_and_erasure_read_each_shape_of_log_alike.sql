-- modules: none
-- slow
SET TimeZone = 'Asia/Tokyo';
\set shape by_clock
\set columns 'id serial PRIMARY KEY, at timestamptz DEFAULT clock_timestamp(), record_id int, actor_id uuid'
\ir ../shape_of_log.sql
\set shape by_start
\set columns 'id serial PRIMARY KEY, at timestamptz DEFAULT now(), record_id text, actor_id text'
\ir ../shape_of_log.sql
\set shape without_zone
\set columns 'id serial PRIMARY KEY, at timestamp DEFAULT now(), record_id text, actor_id text'
\ir ../shape_of_log.sql
SET TimeZone = 'America/Lima';
\set shape by_clock_without_zone
\set columns 'id uuid PRIMARY KEY DEFAULT gen_random_uuid(), at timestamp DEFAULT clock_timestamp(), record_id varchar(80), actor_id text'
\ir ../shape_of_log.sql
\set shape by_statement
\set columns 'id text PRIMARY KEY DEFAULT gen_random_uuid(), at timestamptz DEFAULT statement_timestamp(), record_id bigint, actor_id text'
\ir ../shape_of_log.sql
