-- Removes the names, addresses and numbers of authors who leave from their texts. The texts stay.
-- Members choose their names, so each statement touches only rows that are tied to the person by
-- id.

-- These tables have no author column. The audit log shows which texts the person wrote.
CREATE OR REPLACE FUNCTION erase_from_descriptions(person uuid, names text[], contacts text[])
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    written   record;
    redaction text;
    copied    uuid[] := '{}';
    places    uuid[] := '{}';
BEGIN
    FOR written IN
        SELECT DISTINCT l.entity_type, l.entity_id, c.name, l.space_id,
               CASE WHEN c.name IN ('curriculum', 'value') THEN 'redact_document' ELSE 'redact' END AS redactor
        FROM @schema@.audit_logs l,
             unnest('{name,title,body,description,rules,prerequisites,curriculum,venue,location,accessibility_notes,value}'::text[]) AS c (name)
        WHERE (l.actor_id = person
               OR (l.action = 'insert' AND l.entity_id = ANY (ARRAY(SELECT s.id FROM @schema@.spaces s WHERE s.created_by = person))))
          AND l.entity_type IN ('space', 'space_rule', 'post_template', 'workshop', 'event')
          AND l.metadata -> 'new' -> c.name <> community_core.redact_document(l.metadata -> 'new' -> c.name, names, contacts, 'shared')
          -- log_staff_action accepts any column and id, so the column must exist and the row must be in the entry's space.
          AND EXISTS (SELECT FROM pg_attribute a
                      WHERE a.attrelid = to_regclass(format('@schema@.%I', l.entity_type || 's')) AND a.attname = c.name
                        AND a.atttypid = CASE WHEN c.name IN ('curriculum', 'value') THEN 'jsonb'::regtype ELSE 'text' END)
        ORDER BY 1, 2, 3
    LOOP
        redaction := format('UPDATE @schema@.%1$I t SET %2$I = community_core.%4$I(t.%2$I, $1, $2, ''shared'') %%s
                             WHERE t.id = $3 AND t.%3$I = $4 AND t.%2$I <> community_core.%4$I(t.%2$I, $1, $2, ''shared'')',
                            written.entity_type || 's', written.name,
                            CASE written.entity_type WHEN 'space' THEN 'id' ELSE 'space_id' END, written.redactor);
        BEGIN
            EXECUTE format(redaction, '') USING names, contacts, written.entity_id, written.space_id;
        EXCEPTION WHEN unique_violation THEN
            IF written.redactor <> 'redact' THEN
                RAISE;
            END IF;
            -- Two redacted names can collide in a unique index of the application.
            EXECUTE format(redaction, '|| '' '' || right(t.id::text, 8)') USING names, contacts, written.entity_id, written.space_id;
        END;
        -- Copies outlive a change of the text and the deletion of its row.
        IF written.entity_type IN ('event', 'workshop') AND written.entity_id IS NOT NULL AND written.space_id IS NOT NULL THEN
            copied := copied || written.entity_id;
            places := places || written.space_id;
        END IF;
    END LOOP;
    PERFORM @schema@.erase_from_payloads(c.id, names, contacts, c.space_id)
    FROM (SELECT DISTINCT * FROM unnest(copied, places)) AS c (id, space_id);
END;
$$;
COMMENT ON FUNCTION erase_from_descriptions(uuid, text[], text[]) IS
    'Redacts the texts of spaces, rules, templates, workshops and events into which a person wrote their name. Volatile. For erase_from_content.';

CREATE OR REPLACE FUNCTION erase_from_posts(person uuid, names text[], contacts text[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    own CONSTANT uuid[] := ARRAY(SELECT p.id FROM @schema@.posts p WHERE p.author_id = person FOR NO KEY UPDATE);
BEGIN
    WITH redacted AS MATERIALIZED (
        SELECT p.id, community_core.redact(p.title, names, contacts) AS title, community_core.redact(p.body, names, contacts) AS body,
               community_core.redact_document(p.content, names, contacts) AS content
        FROM @schema@.posts p WHERE p.author_id = person)
    UPDATE @schema@.posts p SET title = r.title, body = r.body, content = r.content
    FROM redacted r WHERE p.id = r.id AND (p.title, p.body, p.content) <> (r.title, r.body, r.content);
    -- An editor's version of another person's post keeps the addresses that its author wrote.
    WITH redacted AS MATERIALIZED (
        SELECT v.id, community_core.redact_document(v.content, names, contacts, k.kind) AS content,
               community_core.redact_document(v.metadata, names, contacts, k.kind) AS metadata
        FROM @schema@.post_versions v, LATERAL (SELECT CASE WHEN v.post_id = ANY (own) THEN 'own' ELSE 'shared' END) AS k (kind)
        WHERE v.created_by = person OR v.post_id = ANY (own))
    UPDATE @schema@.post_versions v SET content = r.content, metadata = r.metadata
    FROM redacted r WHERE v.id = r.id AND (v.content, v.metadata) <> (r.content, r.metadata);
END;
$$;
COMMENT ON FUNCTION erase_from_posts(uuid, text[], text[]) IS
    'Redacts a person''s posts and versions. Volatile. For erase_from_content.';

CREATE OR REPLACE FUNCTION erase_from_messages(person uuid, names text[], contacts text[])
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    thread uuid;
BEGIN
    -- The lock waits for a message that the other person is sending.
    FOR thread IN
        SELECT d.id FROM @schema@.direct_messages d WHERE person IN (d.initiator_id, d.recipient_id) ORDER BY d.id FOR UPDATE
    LOOP
        DELETE FROM @schema@.notifications n WHERE n.type = 'message.received' AND n.payload @> jsonb_build_object('thread_id', thread);
    END LOOP;
    DELETE FROM @schema@.direct_message_messages m WHERE m.sender_id = person AND m.deleted_at IS NULL;
    UPDATE @schema@.direct_message_messages m
    SET body = community_core.redact(m.body, names, contacts, 'evidence'),
        attachments = community_core.redact_document(m.attachments, names, contacts, 'shared')
    WHERE m.sender_id = person;
    DELETE FROM @schema@.direct_messages d
    WHERE person IN (d.initiator_id, d.recipient_id)
      AND NOT EXISTS (SELECT FROM @schema@.direct_message_messages m WHERE m.thread_id = d.id);
END;
$$;
COMMENT ON FUNCTION erase_from_messages(uuid, text[], text[]) IS
    'Deletes a person''s direct messages and redacts their tombstones. The other person''s messages stay. Volatile. For erase_from_content.';

CREATE INDEX comments_mentions_idx ON comments USING gin (mentions) WHERE mentions <> '{}';

CREATE OR REPLACE FUNCTION erase_from_content(person uuid, names text[], contacts text[])
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.erase_from_descriptions(person, names, contacts);
    PERFORM @schema@.erase_from_posts(person, names, contacts);
    PERFORM @private@.erase_from_edits(person, names, contacts);
    UPDATE @schema@.answers a SET body = community_core.redact(a.body, names, contacts)
    WHERE a.author_id = person AND a.body <> community_core.redact(a.body, names, contacts);
    UPDATE @schema@.comments c SET body = regexp_replace(c.body, '<@' || person || '>', '…', 'gi')
    WHERE c.mentions <> '{}' AND c.mentions @> ARRAY[person];
    UPDATE @schema@.comments c SET body = community_core.redact(c.body, names, contacts)
    WHERE c.author_id = person AND c.body <> community_core.redact(c.body, names, contacts);
    UPDATE @schema@.questions q SET close_reason = community_core.redact(q.close_reason, names, contacts)
    WHERE q.closed_by = person AND q.close_reason <> community_core.redact(q.close_reason, names, contacts);
    UPDATE @schema@.reports r SET reason = community_core.redact(r.reason, names, contacts)
    WHERE r.reporter_id = person AND r.reason <> community_core.redact(r.reason, names, contacts);
    PERFORM @schema@.erase_from_messages(person, names, contacts);
    PERFORM @schema@.erase_from_payloads(person, names, contacts);
END;
$$;
COMMENT ON FUNCTION erase_from_content(uuid, text[], text[]) IS
    'Removes a person from texts, messages and their copies. Evidence was redacted at its report. Volatile. For erase_person.';
