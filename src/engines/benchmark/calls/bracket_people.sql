-- Returns each row of the table with its dimensions, its value, the number of its bracket and its
-- state. A value beyond the edges counts in the nearest bracket. A person can have several rows
-- after the unique index is dropped, or in an inheriting table, and is excluded then.
SELECT <inputs> <value>::numeric AS exact, width_bucket(<value>::numeric, <inner_edges>) + 1 AS bracket,
       CASE WHEN <id> IS NULL OR count(*) OVER (PARTITION BY <id>) > 1 OR <is_anonymous> THEN 'not eligible'
            WHEN (<consent>) IS NOT TRUE THEN 'no consent'
            WHEN <value> IS NULL OR <value>::numeric = 'NaN' THEN 'no value'
            WHEN <value>::numeric BETWEEN <outer_edges> THEN 'included'
            ELSE 'beyond the edges' END AS state,
       -- consent.rs reads these two expressions from the stored view.
       <id> AS subject, <consent> AS consent
FROM <table> AS t
