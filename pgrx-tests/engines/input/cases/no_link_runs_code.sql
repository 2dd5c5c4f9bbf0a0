-- modules: all
-- slow
-- Script links and harmless links are given as avatars, directly and in sign-up metadata. Finally,
-- automod compares a banned international domain with its other spellings.
INSERT INTO auth.users (id, email) SELECT test.id(n), 'p' || n || '@example.org' FROM generate_series(1, 3) n;
SELECT test.be(1);
SELECT test.fails(format('SELECT forum.change_name(''Ada'', %L)', link), '23514', 'avatar_url.*runs no code')
FROM unnest(ARRAY['javascript:alert(1)', E' \x01JaVa\tScript:x', E'\u200Bjavascript:x', 'javascript://a b/%0Ax', 'vbscript:x',
                  'data:text/html,x', 'data:image/svg+xml,x']) AS link;
SELECT test.equal((forum.change_name('Ada', link)).avatar_url, link)
FROM unnest(ARRAY['https://example.org/javascript:', 'avatars/a:b.png', 'zoommtg://example.org/j', 'data:image/png;base64,AA']) AS link;

-- A bad picture or a long name from the sign-up does not lock its person out.
SELECT test.be('none');
UPDATE auth.users SET raw_user_meta_data = jsonb_build_object('avatar_url', 'javascript:x', 'name', repeat('a', 9000)) WHERE id = test.id(2);
SELECT test.be(2);
SELECT spaces.create_space('garden', 'Garden'), tenancy.create_organization('Acme', 'acme');
INSERT INTO founders.community_profiles DEFAULT VALUES;
INSERT INTO forum.community_posts (content) VALUES ('Hello');
SELECT test.equal(array_agg(avatar_url), '{NULL,NULL,NULL,NULL}') FROM (
    SELECT avatar_url FROM spaces.profiles UNION ALL SELECT avatar_url FROM tenancy.profiles
    UNION ALL SELECT avatar_url FROM founders.community_profiles
    UNION ALL SELECT a.avatar_url FROM forum.community_posts p, forum.author(p) a) AS pictures;

SELECT test.be('none');
SELECT test.equal((SELECT action FROM community_core.automod_verdict('{banned_domain}',
    ARRAY[json_build_object('domains', ARRAY[banned])::text], '{0}', 'post', ARRAY['see https://' || written])), 'refuse', written)
FROM unnest('{bücher.example,xn--bcher-kva.example}'::text[]) AS banned,
     unnest(ARRAY['BÜCHER.example', 'www.XN--bcher-kva.example', E'bu\u0308cher.example', 'b%C3%BCcher.example']) AS written;
