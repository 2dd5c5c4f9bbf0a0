-- modules: forum
-- An account has changed its email address, and is exported. The table letters has rows for the old
-- and the new address, with a past date, a future date or none.
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'old@example.org');
UPDATE auth.users SET email = 'new@example.org';
CREATE TABLE letters (id int, address text, sent_on date);
INSERT INTO letters VALUES (1, 'New@example.org', NULL), (2, 'old@example.org', '2020-01-01'),
                           (3, 'old@example.org', NULL), (4, 'old@example.org', current_date + 2);
SELECT community_core.declare_personal_data('letters', 'address', 'The row stays.', holds => 'address', dated_by => 'sent_on');
SELECT test.equal(array_agg(data ->> 'id' ORDER BY data ->> 'id'), '{1,2}', 'ids of the exported letters')
FROM community_core.export_person(test.id(1)) WHERE table_name = 'public.letters';
