-- modules: none
-- redact and redact_document receive names, email addresses and phone numbers in many scripts and
-- spellings, along with text that only resembles them.
SELECT test.equal(community_core.redact(content, ARRAY[name, NULL]), expected, content) FROM (VALUES
    ('Jo', 'João, Joe and Jo''s', 'João, Joe and …''s'),
    ('Jo', normalize('Jõ João Jo', NFD), normalize('Jõ João …', NFD)),
    ('Вера', 'Веранда, вера, Вера', 'Веранда, вера, …'),
    ('राम', 'रामायण राम', 'रामायण …'),
    ('علي', 'عليكم علي', 'عليكم …'),
    ('이수', '사이수 이수역 이수는', '사이수 이수역 …는'),
    ('山田 太郎', '私は山田太郎です', '私は…です'),
    ('Zoë', normalize('Zoë', NFD), '…'),
    ('Zoë Quill', E'ZOE\u00A0\n Qu\u00ADill, Ｚｏë Ｑｕｉｌｌ', '…, …'),
    ('José García', 'José-García, /jose-garcia, José - García', '…, /…, José - García'),
    ('Anne-Marie Roy', 'Anne Marie Roy, Anne-Marie-Roy, Anne-Marie', '…, …, Anne-Marie'),
    ('', 'Call (+351) 910-000-004 or (+351 910 000 004)', 'Call … or (…)'),
    ('', 'https://example.org/?to=jo@x.org https://example.org,jo@x.org', 'https://example.org/?to=… https://example.org,…'),
    ('Don', 'Don''t ask, Don’t tell. Don''s rule', 'Don''t ask, Don’t tell. …''s rule'),
    ('❤️ Ada Low 🌸', 'Ada Low is ❤️ Ada Low 🌸', '… is …'),
    ('Ada👩‍💻', 'Ada, ada', '…, ada'),
    ('.NET', 'NET and .NET', 'NET and …'),
    ('Al So', 'also', 'also'),
    ('.*', 'a.* b', 'a.* b'),
    ('', 'Write a.b+c@mail.example.org. Or 李@x, zoë@bücher.de', 'Write …. Or 李@x, …'),
    ('', '+49 151 2345678. 20 came, +1 (415) 555-0101', '…. 20 came, …')
) AS example (name, content, expected);

SELECT test.equal(community_core.redact(content, NULL), content) FROM unnest(ARRAY[
    '', 'leaflet@1.9.4', 'react@18.x', 'vue@3.0.0-beta.rc', '@types/node@latest', 'logo@2x.png', 'git@github.com:a/b.git',
    '1.0.0+20130313144700', '+3.141592653', '+2024-01-15 10:30', '+1 000 000', '4155550101',
    '+1 000 000 000 users', '+2.500.000.000', '+10 000 000 000', 'postgres://u:p@db.example.org/x', 'ssh://root@example.org']) content;

SELECT test.equal(community_core.redact(content, '{}', '{ada@example.org,+491512345678,cus_1}', 'shared'), expected, content) FROM (VALUES
    ('ADA@example.org, bo.ada@example.org, ada@example.org.uk', '…, bo.ada@example.org, ada@example.org.uk'),
    ('?to=ada%40example.org&cc=bo.ada%40example.org, ada%40example.org.uk', '?to=…&cc=bo.ada%40example.org, ada%40example.org.uk'),
    ('(+49) 151-2345678, imap://ada@example.org', '…, imap://…'),
    ('0151/234 56 78, +49 (0)151 2345678, whatsapp:+491512345678', '…, …, whatsapp:…'),
    ('+14155550101, 94915123456789, cus_12, cus_1', '+14155550101, 94915123456789, cus_12, …')
) AS example (content, expected);

SELECT test.equal(community_core.redact(content, names::text[], kind => 'evidence'), expected, content) FROM (VALUES
    ('{Max Moor}', 'Max Moor is at +14155550101', '… is at +14155550101'),
    ('{Kill You}', 'I will kill you', 'I will kill you'),
    ('{Die Now}', 'Die Now!', 'Die Now!'),
    ('{will,burn,your,house}', 'I will burn your house', 'I … burn your house')
) AS example (names, content, expected);

SELECT test.equal(
    community_core.redact_document(jsonb_build_object('Jo', E'"\nJo', 'a', test.id(1), 'b', test.id(2), 'c', 1.50), '{Jo}', ARRAY[test.id(1)::text]),
    jsonb_build_object('Jo', E'"\n…', 'a', NULL, 'b', test.id(2), 'c', 1.50));
SELECT test.equal(community_core.redact_document(deep::jsonb, '{Jo}'), replace(deep, 'Jo', '…')::jsonb)
FROM concat(repeat('[', 1000), '"Jo"', repeat(']', 1000)) deep;
SELECT test.equal(community_core.redact(NULL, '{Jo}'), NULL);
SELECT test.fails($$SELECT community_core.redact('a', '{}', kind => 'all')$$, '22023', 'own, shared');
