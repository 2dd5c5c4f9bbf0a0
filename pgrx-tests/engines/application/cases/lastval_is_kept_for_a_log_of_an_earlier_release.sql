-- release: 0.12.0
-- slow
-- A table is audited before the update, when the spare sequence does not exist yet.
CREATE TABLE public.guests (id int GENERATED ALWAYS AS IDENTITY (START 70) PRIMARY KEY);
SELECT count(*) FROM community_core.audit_tables('{guests}', 'public');
GRANT INSERT ON public.guests TO anon;
GRANT USAGE ON SEQUENCE public.guests_id_seq TO anon;
INSERT INTO public.guests DEFAULT VALUES;
ALTER EXTENSION community_core UPDATE;
SET ROLE anon;
INSERT INTO public.guests DEFAULT VALUES;
SELECT lastval() AS guest \gset
SELECT test.equal(:guest, 71, 'the id of the second guest');
