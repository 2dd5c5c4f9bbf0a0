-- Automatic moderation. Before a post, answer or comment is stored, screen_content() checks it
-- against the rules of its space. A violated rule rejects it, or holds it for review by a
-- moderator.

CREATE TABLE automod_rules (
    id         uuid        NOT NULL DEFAULT gen_random_uuid(),
    space_id   uuid        NOT NULL,
    rule_type  text        NOT NULL,
    config     jsonb       NOT NULL DEFAULT '{}',
    enabled    boolean     NOT NULL DEFAULT true,
    created_at timestamptz NOT NULL DEFAULT now(),
    updated_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT automod_rules_pkey PRIMARY KEY (id),
    CONSTRAINT automod_rules_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT automod_rules_rule_type_check
        CHECK (rule_type IN ('rate_limit', 'first_post', 'banned_domain', 'trust_score')),
    CONSTRAINT automod_rules_config_check CHECK (jsonb_typeof(config) = 'object')
);
COMMENT ON TABLE automod_rules IS
    'Automatic rules of a space. They refuse texts of ordinary members, or hold them for the moderators. Moderators read and write the rules; only enabled ones take effect.';
COMMENT ON COLUMN automod_rules.rule_type IS
    'The kind of rule, whose parameters are in config. rate_limit applies to an author who has already written "count" texts within "seconds", first_post to one with fewer than "count" published texts, and trust_score to one whose reputation is below "minimum". banned_domain applies to a text that mentions one of "domains".';
COMMENT ON COLUMN automod_rules.config IS
    'The parameters of the rule_type, as a JSON object. Every type also accepts "action" (refuse or hold), "message" (the explanation) and "content" (a list of post, answer and comment). Other keys are stored and ignored.';
SELECT community_core.create_value_rules('automod_rules', '{"config": "json 1000000"}');
CREATE INDEX automod_rules_space_id_idx ON automod_rules (space_id);
CREATE INDEX automod_rules_config_idx ON automod_rules USING gin (config);

CREATE POLICY automod_rules_select_moderators ON automod_rules
    FOR SELECT TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())));
CREATE POLICY automod_rules_insert_moderators ON automod_rules
    FOR INSERT TO authenticated WITH CHECK (may_moderate(space_id)
                OR refuse_outsider(tableoid, 'space', space_id));
CREATE POLICY automod_rules_update_moderators ON automod_rules
    FOR UPDATE TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())))
    WITH CHECK (may_moderate(space_id));
CREATE POLICY automod_rules_delete_moderators ON automod_rules
    FOR DELETE TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())));
SELECT community_core.protect_columns('automod_rules', maintained => '{updated_at}',
    immutable => '{space_id}', server => '{created_at}');
CREATE OR REPLACE TRIGGER automod_rules_record_staff_action
    AFTER INSERT OR UPDATE OR DELETE ON automod_rules FOR EACH ROW
    EXECUTE FUNCTION record_staff_action('automod_rule');
CREATE OR REPLACE TRIGGER automod_rules_record_truncate
    AFTER TRUNCATE ON automod_rules FOR EACH STATEMENT
    EXECUTE FUNCTION record_staff_action('automod_rule');

CREATE OR REPLACE FUNCTION check_automod_config() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    fault CONSTANT text := community_core.automod_config_fault(NEW.rule_type, NEW.config::text);
BEGIN
    IF fault IS NOT NULL THEN
        RAISE EXCEPTION 'the config of a % rule is wrong at %', NEW.rule_type, fault
            USING ERRCODE = 'check_violation',
                  HINT = 'Example: {"domains": ["spam.example"], "action": "hold", "content": ["comment"]}.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION check_automod_config() IS
    'Trigger: refuses (23514) a config that its rule type does not have, and says where it departs from it.';
CREATE OR REPLACE TRIGGER automod_rules_check_config
    BEFORE INSERT OR UPDATE OF rule_type, config ON automod_rules FOR EACH ROW
    EXECUTE FUNCTION check_automod_config();

-- Measures an author for one rule. This runs on every insert, so it stops counting rows when it
-- reaches the rule's threshold.
CREATE OR REPLACE FUNCTION automod_fact(rule_type text, config jsonb, author_id uuid, space_id uuid,
                                        except_id uuid DEFAULT NULL)
RETURNS float8
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    author ALIAS FOR $3;
    place  ALIAS FOR $4;
    kinds  jsonb;
    most   CONSTANT int := coalesce((config ->> 'count')::int, 1);
    since  timestamptz;
    fact   float8;
BEGIN
    -- PERFORM with ROW_COUNT is cheaper than count(*), which must initialize an aggregate node.
    IF rule_type = 'rate_limit' THEN
        kinds := coalesce(nullif(config -> 'content', 'null'), '["post", "answer", "comment"]');
        since := pg_catalog.now() - pg_catalog.make_interval(secs => (config ->> 'seconds')::float8);
        PERFORM FROM @schema@.posts p
        WHERE p.author_id = author AND p.space_id = place AND p.created_at > since AND kinds ? 'post'
          AND (p.id = except_id AND p.state = 'held') IS NOT TRUE
        UNION ALL
        SELECT FROM @schema@.answers a
        WHERE a.author_id = author AND a.space_id = place AND a.created_at > since AND kinds ? 'answer'
          AND (a.id = except_id AND a.state = 'held') IS NOT TRUE
        UNION ALL
        SELECT FROM @schema@.comments c
        WHERE c.author_id = author AND c.space_id = place AND c.created_at > since AND kinds ? 'comment'
          AND (c.id = except_id AND c.state = 'held') IS NOT TRUE
        LIMIT most;
        GET DIAGNOSTICS fact = ROW_COUNT;
    ELSIF rule_type = 'first_post' THEN
        PERFORM FROM @schema@.posts p WHERE p.author_id = author AND p.space_id = place AND p.state = 'published' LIMIT most;
        GET DIAGNOSTICS fact = ROW_COUNT;
        IF fact < most THEN
            SELECT fact + pg_catalog.count(*) INTO fact FROM (
                SELECT FROM @schema@.answers a WHERE a.author_id = author AND a.space_id = place AND a.state = 'published'
                UNION ALL
                SELECT FROM @schema@.comments c WHERE c.author_id = author AND c.space_id = place AND c.state = 'published'
                LIMIT most - fact) AS published;
        END IF;
    ELSIF rule_type = 'trust_score' THEN
        -- In whole points, as privileges count.
        SELECT pg_catalog.round(g.decayed_points * @schema@.decay_factor(pg_catalog.now() - g.last_decay_at)) INTO fact
        FROM @schema@.reputation_aggregates g WHERE g.profile_id = author AND g.space_id = place;
    END IF;
    RETURN fact;
END;
$$;
COMMENT ON FUNCTION automod_fact(text, jsonb, uuid, uuid, uuid) IS
    'Returns the number that an automod rule compares: how much the author has written within the rule''s time, how much of it is published (both counted up to the rule''s number), or the author''s reputation in the space; NULL for a banned_domain. except_id: a held text that a rate limit leaves out. Stable. For automod.';

-- Concurrent inserts cannot exceed a rate limit, because each one first updates the author's row in
-- space_members. A second insert waits for that row lock, and its count then includes the first.
-- Under REPEATABLE READ it fails with a serialization error (40001) instead.
CREATE OR REPLACE FUNCTION screen_content() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    writer  CONSTANT uuid := CASE TG_OP WHEN 'INSERT' THEN NEW.author_id ELSE coalesce(auth.uid(), NEW.author_id) END;
    texts   text[];
    verdict record;
BEGIN
    -- Most spaces have no rules.
    PERFORM FROM @schema@.automod_rules r WHERE r.space_id = NEW.space_id AND r.enabled;
    IF TG_WHEN = 'BEFORE' AND NOT FOUND THEN
        RETURN NEW;
    END IF;
    PERFORM FROM @schema@.space_members m WHERE m.space_id = NEW.space_id AND m.profile_id = writer AND m.role <> 'member';
    IF TG_WHEN = 'BEFORE' AND FOUND THEN
        RETURN NEW;
    END IF;
    PERFORM FROM @schema@.automod_rules r WHERE r.space_id = NEW.space_id AND r.enabled AND r.rule_type = 'rate_limit';
    IF FOUND AND TG_OP = 'INSERT' AND TG_WHEN = 'BEFORE' THEN
        UPDATE @schema@.space_members m SET last_active_at = pg_catalog.now()
        WHERE m.space_id = NEW.space_id AND m.profile_id = writer;
    END IF;
    IF TG_ARGV[0] = 'post' THEN
        texts := ARRAY[NEW.title, NEW.body, NEW.content::text];
    ELSE
        texts := ARRAY[NEW.body];
    END IF;
    SELECT v.action, v.message, rules.ids[v.place] AS rule_id, rules.types[v.place] AS rule_type INTO verdict
    FROM (SELECT pg_catalog.array_agg(r.id) AS ids, pg_catalog.array_agg(r.rule_type) AS types,
                 pg_catalog.array_agg(r.config::text) AS configs,
                 pg_catalog.array_agg(CASE WHEN r.rule_type <> 'banned_domain' THEN @schema@.automod_fact(
                     r.rule_type, r.config, writer, NEW.space_id, CASE TG_WHEN WHEN 'AFTER' THEN NEW.id END) END) AS facts
          FROM (SELECT a.id, a.rule_type, a.config FROM @schema@.automod_rules a
                -- Only banned domains apply to edits. Authors can edit existing texts even when a rate limit stops new ones.
                WHERE a.space_id = NEW.space_id AND a.enabled AND (TG_OP = 'INSERT' OR a.rule_type = 'banned_domain')
                ORDER BY a.created_at, a.id) AS r) AS rules,
         LATERAL community_core.automod_verdict(rules.types, rules.configs, rules.facts, TG_ARGV[0], texts) v;
    IF TG_WHEN = 'AFTER' THEN
        INSERT INTO @schema@.reports (space_id, target_type, target_id, reported_id, reporter_id, reason, automatic)
        SELECT NEW.space_id, TG_ARGV[0], NEW.id, NEW.author_id, NULL,
               coalesce('Rule ' || verdict.rule_id || ' (' || verdict.rule_type || '): ' || verdict.message, 'Held for review'), true
        -- A text that is held again after a sanction has its report.
        WHERE @private@.unsanctioned_state(TG_ARGV[0], NEW.id, NEW.space_id) <> 'held';
    ELSIF verdict.action IS NULL THEN
        RETURN NEW;
    ELSIF TG_OP = 'INSERT' AND EXISTS (SELECT FROM @schema@.content_of(TG_ARGV[0], NEW.id) c
                                       WHERE c.space_id = NEW.space_id AND c.author_id = writer) THEN
        -- An upsert of the author's own text is an edit, which the UPDATE trigger checks.
        RETURN NEW;
    ELSIF verdict.action = 'refuse' THEN
        RAISE EXCEPTION '%', verdict.message
            USING ERRCODE = 'check_violation',
                  HINT = pg_catalog.format('Rule %s (%s) of space %s.', verdict.rule_id, verdict.rule_type, NEW.space_id);
    ELSIF verdict.action = 'hold'
          AND (NEW.state = 'published' OR (NEW.state IN ('quarantined', 'removed') AND NEW.hidden_until <= now())) THEN
        NEW.state := 'held';
        NEW.hidden_until := NULL;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION screen_content() IS
    'Trigger: checks the texts of ordinary members against the enabled automod_rules of the space. A broken rule refuses the text with the rule''s message (23514), or holds it. As an AFTER trigger it reports the held text. Argument: post, answer or comment.';
CREATE OR REPLACE TRIGGER posts_screen
    BEFORE INSERT ON posts FOR EACH ROW EXECUTE FUNCTION screen_content('post');
CREATE OR REPLACE TRIGGER posts_screen_again
    BEFORE UPDATE OF title, body, content ON posts FOR EACH ROW
    WHEN ((OLD.title, OLD.body, OLD.content) IS DISTINCT FROM (NEW.title, NEW.body, NEW.content)
          AND NOT @private@.is_erasing())
    EXECUTE FUNCTION screen_content('post');
CREATE OR REPLACE TRIGGER answers_screen
    BEFORE INSERT ON answers FOR EACH ROW EXECUTE FUNCTION screen_content('answer');
CREATE OR REPLACE TRIGGER answers_screen_again
    BEFORE UPDATE OF body ON answers FOR EACH ROW
    WHEN (OLD.body <> NEW.body AND NOT @private@.is_erasing())
    EXECUTE FUNCTION screen_content('answer');
CREATE OR REPLACE TRIGGER comments_screen
    BEFORE INSERT ON comments FOR EACH ROW EXECUTE FUNCTION screen_content('comment');
CREATE OR REPLACE TRIGGER comments_screen_again
    BEFORE UPDATE OF body ON comments FOR EACH ROW
    WHEN (OLD.body <> NEW.body AND NOT @private@.is_erasing())
    EXECUTE FUNCTION screen_content('comment');

-- AFTER triggers write the report: a BEFORE trigger also fires for a row that ON CONFLICT discards.
CREATE OR REPLACE TRIGGER posts_report_held
    AFTER INSERT ON posts FOR EACH ROW WHEN (NEW.state = 'held')
    EXECUTE FUNCTION screen_content('post');
CREATE OR REPLACE TRIGGER posts_report_held_again
    AFTER UPDATE OF title, body, content, state ON posts FOR EACH ROW
    WHEN (NEW.state = 'held' AND OLD.state NOT IN ('held', 'deleted'))
    EXECUTE FUNCTION screen_content('post');
CREATE OR REPLACE TRIGGER answers_report_held
    AFTER INSERT ON answers FOR EACH ROW WHEN (NEW.state = 'held')
    EXECUTE FUNCTION screen_content('answer');
CREATE OR REPLACE TRIGGER answers_report_held_again
    AFTER UPDATE OF body, state ON answers FOR EACH ROW
    WHEN (NEW.state = 'held' AND OLD.state NOT IN ('held', 'deleted'))
    EXECUTE FUNCTION screen_content('answer');
CREATE OR REPLACE TRIGGER comments_report_held
    AFTER INSERT ON comments FOR EACH ROW WHEN (NEW.state = 'held')
    EXECUTE FUNCTION screen_content('comment');
CREATE OR REPLACE TRIGGER comments_report_held_again
    AFTER UPDATE OF body, state ON comments FOR EACH ROW
    WHEN (NEW.state = 'held' AND OLD.state NOT IN ('held', 'deleted'))
    EXECUTE FUNCTION screen_content('comment');
