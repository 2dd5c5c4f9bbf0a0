-- modules: none
-- restore_row and audit_changes receive a JSON argument with 1,100 numbers such as 1e20000, which
-- would take many megabytes to print.
SET search_path = public, community_core;
CREATE TABLE stars (id int PRIMARY KEY, mass numeric);
SELECT audit_changes('stars');
INSERT INTO stars VALUES (1, 1);
SELECT test.fails(format(call, '{"mass": [' || repeat(number || ', ', 1100) || '1]}'), '22001', 'exponents')
FROM unnest(ARRAY[$$SELECT restore_row('stars', '1', '1', %L)$$, $$SELECT audit_changes('stars', mapping => %L)$$]) call,
     unnest(ARRAY['1e20000', '1e-16000']) number;
SELECT test.equal(restore_row('stars', '1', '1', '{"mass": 2e30}') -> 'mass', '2e30', 'mass with an ordinary exponent');
