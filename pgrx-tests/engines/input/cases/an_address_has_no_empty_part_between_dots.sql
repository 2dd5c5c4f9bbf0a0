-- modules: none
-- clean_value receives email addresses with doubled or misplaced dots, and a valid one followed by
-- a period.
SELECT test.equal(community_core.clean_value('email', typed), NULL, typed)
FROM unnest('{ada..lind@example.org, .ada@example.org, ada.@example.org, ada@example..org, ada@.example.org}'::text[]) typed;
SELECT test.equal(community_core.clean_value('email', 'a.b.lind@mail.example.org.'), 'a.b.lind@mail.example.org');
