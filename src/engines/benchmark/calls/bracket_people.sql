-- Returns each row of the table with its dimensions, the number of its bracket and its state. A
-- person can have several rows after the unique index is dropped, or in an inheriting table, and is
-- excluded then.
SELECT <inputs>
       CASE WHEN <value>::numeric < <lowest> THEN 0 WHEN <value>::numeric > <highest> THEN <above>
            ELSE width_bucket(<value>::numeric, <inner_edges>::numeric[]) + 1 END AS bracket,
       CASE WHEN <id> IS NULL OR count(*) OVER (PARTITION BY <id>) > 1 OR <is_anonymous> THEN 'not eligible'
            WHEN (<consent>) IS NOT TRUE THEN 'no consent'
            WHEN <value> IS NULL OR <value>::numeric = 'NaN' THEN 'no value'
            WHEN <value>::numeric BETWEEN <lowest> AND <highest> THEN 'included'
            ELSE 'beyond the edges' END AS state,
       -- consent.rs reads these two expressions from the stored view.
       <id> AS subject, <consent> AS consent
FROM <table> AS t
