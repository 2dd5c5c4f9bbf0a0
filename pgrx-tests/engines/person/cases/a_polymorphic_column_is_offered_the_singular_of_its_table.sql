-- modules: none
-- Rails stores the model's name, such as Coach, in owner_type. The hint's condition must match it.
CREATE TABLE notes (id int PRIMARY KEY, owner_id int, owner_type text);
DO $$
DECLARE
    names text[];
BEGIN
    FOREACH names SLICE 1 IN ARRAY '{{coaches,Coach}, {parties,Party}, {witnesses,Witness}, {nurses,Nurse}}'::text[] LOOP
        EXECUTE format('CREATE TABLE %I (id int PRIMARY KEY)', names[1]);
        PERFORM community_core.declare_people(names[1]::regclass);
        PERFORM test.holds(string_agg(hint, ' ') ~ quote_literal(names[2]), string_agg(hint, ' '))
        FROM community_core.status() WHERE check_name = 'personal_data';
        ROLLBACK;
    END LOOP;
END $$;
