-- modules: spaces
-- slow
-- A space bans three domains. A member posts titles in which these domains, or similar ones,
-- directly adjoin Chinese, Japanese or Korean text.
INSERT INTO auth.users (id, email) SELECT test.id(n), 'p' || n || '@example.org' FROM generate_series(1, 2) n;
SELECT test.be(1);
SELECT id AS space FROM spaces.create_space('garden', 'Garden') \gset
INSERT INTO spaces.automod_rules (space_id, rule_type, config)
VALUES (:'space', 'banned_domain', '{"domains": ["spam.example", "bücher.example", "例え.example"]}');
SELECT test.be(2);
SELECT spaces.join_space(:'space');
SELECT test.fails(format('INSERT INTO spaces.posts (space_id, title) VALUES (%L, %L)', :'space', title), '23514', 'banned')
FROM unnest(ARRAY['请看spam.example谢谢', '请看 https://spam.example。然后注册', '詳しくはwww.xn--bcher-kva.exampleへ',
                  'spam.example에서 보세요', 'https://例え.example/', 'https://例え.exampleへ', 'https://例え.example。次に']) title;
INSERT INTO spaces.posts (space_id, title)
SELECT :'space', unnest(ARRAY['请看notspam.example谢谢', '请看spam.example.org谢谢', 'spam和.example', 'https://別の例え.example/']);
