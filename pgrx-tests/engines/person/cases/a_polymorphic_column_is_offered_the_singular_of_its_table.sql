-- modules: none
-- Rails stores the model's name, such as Coach, in owner_type. The condition of an answer must match it.
CREATE TABLE notes (id int PRIMARY KEY, owner_id int, owner_type text);
DO $$
DECLARE
    names text[];
BEGIN
    FOREACH names SLICE 1 IN ARRAY '{{coaches,Coach}, {parties,Party}, {rookies,Rookie}, {witnesses,Witness}, {nurses,Nurse}}'::text[] LOOP
        EXECUTE format('CREATE TABLE %I (id int PRIMARY KEY)', names[1]);
        PERFORM community_core.declare_people(names[1]::regclass);
        PERFORM community_core.declare_rows('notes', 'owner_id', 'own');
        INSERT INTO notes VALUES (1, 7, names[2]), (2, 7, 'Team');
        PERFORM test.equal(string_agg(data ->> 'owner_type', ' '), names[2]) FROM community_core.export_person_of(names[1]::regclass, '7');
        ROLLBACK;
    END LOOP;
END $$;

-- Among several tables of people, a declared condition selects its table by either singular.
CREATE TABLE parties (id int PRIMARY KEY);
CREATE TABLE rookies (id int PRIMARY KEY);
CREATE TABLE badges (LIKE notes INCLUDING ALL);
SELECT community_core.declare_people('parties'), community_core.declare_people('rookies');
SELECT community_core.declare_personal_data('notes', 'owner_id', condition => $$owner_type = 'Party'$$);
SELECT community_core.declare_personal_data('badges', 'owner_id', condition => $$owner_type = 'Rookie'$$);
INSERT INTO parties VALUES (7);
INSERT INTO rookies VALUES (7);
INSERT INTO notes VALUES (1, 7, 'Party');
INSERT INTO badges VALUES (1, 7, 'Rookie');
SELECT test.holds(exported = expected, exported)
FROM (VALUES ('parties', 'notes parties'), ('rookies', 'badges rookies')) AS cases (people, expected),
     LATERAL (SELECT string_agg(table_name::text::regclass::text, ' ' ORDER BY table_name::text) AS exported
              FROM community_core.export_person_of(people::regclass, '7')) AS export;
