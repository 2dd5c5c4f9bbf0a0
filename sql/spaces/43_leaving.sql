-- Removes names, addresses and phone numbers of authors who leave from their texts. The texts stay.

CREATE OR REPLACE FUNCTION pattern_of(words text) RETURNS text
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- A long expression takes minutes to compile, and a person can have any text for a name.
    IF char_length(btrim(words)) BETWEEN 2 AND 254 THEN
        RETURN '(?<![A-Za-z0-9])'
               || regexp_replace(regexp_replace(btrim(words), '([^[:alnum:][:space:]])', '\\\1', 'g'), '\s+', '\\s+', 'g')
               || '(?![A-Za-z0-9])';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION pattern_of(text) IS
    'The regular expression that finds words in a text, with any white space between them. NULL for NULL, for a single character and for more than 254. Immutable. For triggers of the module.';

CREATE OR REPLACE FUNCTION pattern_of_name(name text) RETURNS text
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- A name of one word counts as it is written: Rust is a name, rust may be what the text is about.
    IF name !~ '\S(\s+|@)\S' THEN
        RETURN @schema@.pattern_of(name);
    END IF;
    -- Each letter becomes a bracket expression, because (?i) would apply to all alternatives of a longer expression.
    RETURN (SELECT string_agg(CASE WHEN char_length(t.token[1]) = 1 AND lower(t.token[1]) <> upper(t.token[1])
                                   THEN '[' || t.token[1] || lower(t.token[1]) || upper(t.token[1]) || ']'
                                   ELSE t.token[1] END, '' ORDER BY t.place)
            FROM regexp_matches(@schema@.pattern_of(name), '\\.|\[A-Za-z0-9\]|.', 'g') WITH ORDINALITY AS t (token, place));
END;
$$;
COMMENT ON FUNCTION pattern_of_name(text) IS
    'As pattern_of, but ignores case in an e-mail address and in a name of several words. Immutable. For triggers of the module.';

-- In documents only values change: a name may also be a key or a word of JSON. The text of a document is read once, string by
-- string, because a large one has thousands of strings, and a nested one more levels than a function can call itself.
CREATE OR REPLACE FUNCTION without_identity(content jsonb, pattern text) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- An escape such as \n can hide a match in the document's text.
    IF pattern IS NULL OR (content::text ~ '\\' OR content::text ~ pattern) IS NOT TRUE THEN
        RETURN content;
    END IF;
    RETURN (SELECT string_agg(CASE WHEN t.token[1] ~ '^".*"$'
                                   THEN to_jsonb(regexp_replace(t.token[1]::jsonb #>> '{}', pattern, '…', 'g'))::text
                                   ELSE t.token[1] END, '' ORDER BY t.place)::jsonb
            FROM regexp_matches(content::text, '("(?:[^"\\]|\\.)*"(?:: )?|[^"]+)', 'g') WITH ORDINALITY AS t (token, place));
END;
$$;
COMMENT ON FUNCTION without_identity(jsonb, text) IS
    'Replaces what matches a regular expression in the texts of a document by an ellipsis. NULL gives NULL. Immutable. For triggers of the module.';

-- These tables have no author column. The audit log shows which texts the person wrote.
CREATE OR REPLACE FUNCTION erase_from_descriptions(person uuid, pattern text) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    written record;
BEGIN
    FOR written IN
        SELECT DISTINCT l.entity_type, l.entity_id, c.name, l.space_id
        FROM @schema@.audit_logs l,
             unnest('{name,title,description,rules,prerequisites,accessibility_notes}'::text[]) AS c (name)
        WHERE (l.actor_id = person
               OR (l.action = 'insert' AND l.entity_id = ANY (ARRAY(SELECT s.id FROM @schema@.spaces s WHERE s.created_by = person))))
          AND l.entity_type IN ('space', 'workshop', 'event') AND l.metadata -> 'new' ->> c.name ~ pattern
          -- log_staff_action accepts any column and id, so the column must exist and the row must be in the entry's space.
          AND EXISTS (SELECT FROM pg_attribute a
                      WHERE a.attrelid = to_regclass(format('@schema@.%I', l.entity_type || 's')) AND a.attname = c.name
                        AND a.atttypid = 'text'::regtype)
        ORDER BY 1, 2, 3
    LOOP
        EXECUTE format('UPDATE @schema@.%1$I t SET %2$I = regexp_replace(t.%2$I, $1, ''…'', ''g'')
                        WHERE t.id = $2 AND t.%3$I = $3 AND t.%2$I ~ $1', written.entity_type || 's', written.name,
                       CASE written.entity_type WHEN 'space' THEN 'id' ELSE 'space_id' END)
            USING pattern, written.entity_id, written.space_id;
    END LOOP;
END;
$$;
COMMENT ON FUNCTION erase_from_descriptions(uuid, text) IS
    'Replaces a pattern by an ellipsis in the texts of spaces, workshops and events into which a person wrote it. Volatile. For erase_from_texts.';

CREATE OR REPLACE FUNCTION erase_from_texts(person uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    claims   CONSTANT text := coalesce(current_setting('request.jwt.claims', true), '');
    account  CONSTANT jsonb := (SELECT to_jsonb(u) FROM auth.users u WHERE u.id = person);
    own      text;
    identity text;
BEGIN
    SELECT string_agg(DISTINCT @schema@.pattern_of_name(n.name), '|') INTO own
    FROM @schema@.profiles p,
         unnest(ARRAY[p.display_name::text, account ->> 'email', account ->> 'phone']
                || @schema@.sign_up_names(account -> 'raw_user_meta_data')) AS n (name)
    WHERE p.id = person HAVING count(*) > 0;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    identity := concat_ws('|', own, '[[:alnum:]._%+-]+@[[:alnum:]-]+(?:\.[[:alnum:]-]+)+', '\+[0-9][0-9 ()/.-]{6,}[0-9]');
    -- These changes have no actor, so a block against the person does not refuse them.
    PERFORM set_config('request.jwt.claims', '{}', true);
    PERFORM @schema@.erase_from_descriptions(person, own);
    UPDATE @schema@.posts p
    SET title = regexp_replace(p.title, identity, '…', 'g'), body = regexp_replace(p.body, identity, '…', 'g'),
        content = @schema@.without_identity(p.content, identity)
    WHERE p.author_id = person
      AND (p.title ~ identity OR p.body ~ identity OR p.content <> @schema@.without_identity(p.content, identity));
    UPDATE @schema@.post_versions v
    SET content = @schema@.without_identity(v.content, identity), metadata = @schema@.without_identity(v.metadata, identity)
    WHERE (v.created_by = person OR v.post_id IN (SELECT p.id FROM @schema@.posts p WHERE p.author_id = person))
      AND (v.metadata <> @schema@.without_identity(v.metadata, identity)
           OR v.content <> @schema@.without_identity(v.content, identity));
    UPDATE @schema@.answers a SET body = regexp_replace(a.body, identity, '…', 'g')
    WHERE a.author_id = person AND a.body ~ identity;
    UPDATE @schema@.comments c SET body = regexp_replace(c.body, identity, '…', 'g')
    WHERE c.author_id = person AND c.body ~ identity;
    UPDATE @schema@.questions q SET close_reason = regexp_replace(q.close_reason, identity, '…', 'g')
    WHERE q.closed_by = person AND q.close_reason ~ identity;
    UPDATE @schema@.reports r SET reason = regexp_replace(r.reason, identity, '…', 'g')
    WHERE r.reporter_id = person AND r.reason ~ identity;
    UPDATE @schema@.sanctions s SET appeal = regexp_replace(s.appeal, identity, '…', 'g')
    WHERE s.profile_id = person AND s.appeal ~ identity;
    -- Not evidence: keep_evidence has left out its author.
    PERFORM set_config('request.jwt.claims', claims, true);
END;
$$;
COMMENT ON FUNCTION erase_from_texts(uuid) IS
    'Removes the names, e-mail addresses and phone numbers from a person''s texts. Volatile. For triggers of the module.';

CREATE OR REPLACE FUNCTION erase_identity() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.erase_from_texts(OLD.id);
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION erase_identity() IS
    'Trigger: erases a person from their texts before the profile is deleted.';
CREATE OR REPLACE TRIGGER profiles_erase_identity
    BEFORE DELETE ON profiles FOR EACH ROW EXECUTE FUNCTION erase_identity();

-- A trigger on auth.users needs a function of its own: a role that does not own the table drops it with that function.
CREATE OR REPLACE FUNCTION erase_account_identity() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.erase_from_texts(OLD.id);
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION erase_account_identity() IS
    'Trigger on auth.users: erases a person from their texts while the names given at sign-up can still be read.';
CREATE OR REPLACE TRIGGER "@schema:raw@_erase_identity"
    BEFORE DELETE ON auth.users FOR EACH ROW EXECUTE FUNCTION erase_account_identity();
