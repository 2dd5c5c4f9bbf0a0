-- modules: none
-- The same row, with timestamp, time, inet and array columns, is inserted twice into an audited
-- table. DateStyle, TimeZone and other settings change in between.
CREATE TABLE visits (day timestamp, code char(4), opens time, address inet, small int[], large bigint[], tags varchar[],
                     PRIMARY KEY (day, code));
SELECT community_core.audit_tables();
\set visit 'INSERT INTO public.visits VALUES (''2020-01-02 03:04'', ''ab'', ''09:30'', ''127.0.0.1'', ''{1}'', ''{2}'', ''{c}'')'
:visit;
DELETE FROM visits;
SET DateStyle = 'German';
SET TimeZone = 'Asia/Tokyo';
SET IntervalStyle = 'iso_8601';
SET extra_float_digits = -5;
SET search_path = '';
:visit;
SELECT test.equal(ARRAY[count(*), count(DISTINCT record_id)], '{2,1}', 'entries equal to the row, and their distinct keys')
FROM public_audit.audit_log JOIN public.visits v ON new_data = to_jsonb(v);
SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit();
