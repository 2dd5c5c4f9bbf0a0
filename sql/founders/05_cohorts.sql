-- Cohorts: small groups of founders that the service puts together. Members see their cohort and
-- its other members, and may leave.

CREATE TABLE cohorts (
    id             uuid        NOT NULL DEFAULT gen_random_uuid(),
    name           text        NOT NULL,
    cohort_type    text        NOT NULL DEFAULT 'stage',
    max_members    integer     NOT NULL DEFAULT 8,
    status         text        NOT NULL DEFAULT 'forming',
    match_criteria jsonb       DEFAULT '{}',
    created_at     timestamptz NOT NULL DEFAULT now(),
    updated_at     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT cohorts_pkey PRIMARY KEY (id),
    CONSTRAINT cohorts_name_check CHECK (@private@.is_visible_text(name, 200)),
    CONSTRAINT cohorts_cohort_type_check CHECK (cohort_type IN ('stage', 'industry', 'custom')),
    CONSTRAINT cohorts_max_members_check CHECK (max_members > 0),
    CONSTRAINT cohorts_status_check CHECK (status IN ('forming', 'active', 'archived'))
);
COMMENT ON TABLE cohorts IS
    'Groups of founders, formed by stage, by industry or manually. Managed by the service role.';
COMMENT ON COLUMN cohorts.max_members IS
    'The maximum number of active members. It is enforced even when people join concurrently.';
COMMENT ON COLUMN cohorts.status IS
    'A forming or active cohort accepts new members, and an archived one does not.';
COMMENT ON COLUMN cohorts.updated_at IS 'The last change of the cohort or of its members.';
SELECT community_core.create_value_rules('cohorts',
    '{"name": "name 200", "match_criteria": "json"}');

CREATE TABLE cohort_members (
    id        uuid        NOT NULL DEFAULT gen_random_uuid(),
    cohort_id uuid        NOT NULL,
    user_id   uuid        NOT NULL,
    role      text        NOT NULL DEFAULT 'member',
    joined_at timestamptz NOT NULL DEFAULT now(),
    left_at   timestamptz,
    is_active boolean     NOT NULL DEFAULT true,
    CONSTRAINT cohort_members_pkey PRIMARY KEY (id),
    CONSTRAINT cohort_members_cohort_id_user_id_key UNIQUE (cohort_id, user_id),
    CONSTRAINT cohort_members_cohort_id_fkey
        FOREIGN KEY (cohort_id) REFERENCES cohorts (id) ON DELETE CASCADE,
    CONSTRAINT cohort_members_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT cohort_members_role_check CHECK (role IN ('member', 'facilitator'))
);
COMMENT ON TABLE cohort_members IS
    'Present and past members of cohorts. Facilitators count towards max_members.';
COMMENT ON COLUMN cohort_members.left_at IS
    'The time from which the member no longer reads the cohort. Setting a past time clears is_active, and setting is_active again clears it.';
COMMENT ON COLUMN cohort_members.is_active IS 'True while the member is in the cohort.';
CREATE INDEX cohort_members_user_id_cohort_id_idx ON cohort_members (user_id, cohort_id)
    WHERE is_active;
CREATE INDEX cohort_members_user_id_idx ON cohort_members (user_id);

-- A policy on cohort_members that reads cohort_members would recurse endlessly (42P17).
CREATE OR REPLACE FUNCTION my_cohorts() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT m.cohort_id FROM @schema@.cohort_members m
    WHERE m.user_id = (SELECT @private@.caller_id()) AND m.is_active AND coalesce(m.left_at > now(), true);
END;
$$;
COMMENT ON FUNCTION my_cohorts() IS
$$Returns the ids of the cohorts in which the caller is an active member and has not left.
Errors: None.
Example:
-- As Ada:
SELECT name FROM cohorts WHERE id IN (SELECT my_cohorts());$$;
GRANT EXECUTE ON FUNCTION my_cohorts() TO authenticated, service_role;

CREATE POLICY cohorts_select_member ON cohorts
    FOR SELECT TO authenticated USING (id = ANY (ARRAY(SELECT my_cohorts())));
CREATE POLICY cohort_members_select_member ON cohort_members
    FOR SELECT TO authenticated
    USING (user_id = (SELECT @private@.caller_id()) OR cohort_id = ANY (ARRAY(SELECT my_cohorts())));
CREATE POLICY cohort_members_delete_own ON cohort_members
    FOR DELETE TO authenticated USING (user_id = (SELECT @private@.caller_id()));

CREATE OR REPLACE FUNCTION member(cohort_members) RETURNS SETOF member_names
LANGUAGE plpgsql STABLE ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT n.* FROM @schema@.member_names n WHERE n.user_id = $1.user_id
      AND (EXISTS (SELECT FROM @schema@.cohort_members t WHERE t.id = $1.id AND t.* *= $1)
           OR @private@.is_known_to_caller($1.user_id));
END;
$$;
COMMENT ON FUNCTION member(cohort_members) IS
$$Returns the name and picture of a cohort's member.
Arguments:
- $1: A row of `cohort_members`.
Errors: None.
Example:
-- As Ada:
SELECT m.role, n.display_name FROM cohort_members m, member(m) n;$$;
GRANT EXECUTE ON FUNCTION member(cohort_members) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION @private@.follow_departure() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.left_at IS DISTINCT FROM OLD.left_at THEN
        NEW.is_active := false;
    ELSIF NOT OLD.is_active THEN
        NEW.left_at := NULL;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.follow_departure() IS
    'Internal. Trigger: a member who gets a past left_at frees the place, and one who is activated again loses left_at.';
CREATE OR REPLACE TRIGGER cohort_members_follow_departure
    BEFORE INSERT OR UPDATE ON cohort_members
    FOR EACH ROW WHEN (NEW.is_active AND NEW.left_at <= clock_timestamp())
    EXECUTE FUNCTION @private@.follow_departure();

-- The UPDATE locks the cohort's row. If two people take the last place concurrently, the second
-- waits, counts the members again, and is rejected. Under REPEATABLE READ its count would miss the
-- first, so the UPDATE fails with 40001 instead.
CREATE OR REPLACE FUNCTION keep_cohort_capacity() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    cohort @schema@.cohorts;
    active bigint;
BEGIN
    UPDATE @schema@.cohorts c SET updated_at = pg_catalog.now()
    WHERE c.id = NEW.cohort_id RETURNING c.* INTO cohort;
    IF cohort.status = 'archived' THEN
        RAISE EXCEPTION 'cohort "%" (%) is archived', cohort.name, cohort.id
            USING ERRCODE = 'check_violation',
                  HINT = 'An archived cohort takes nobody: choose another one.';
    END IF;
    SELECT count(*) INTO active FROM @schema@.cohort_members m
    WHERE m.cohort_id = NEW.cohort_id AND m.is_active;
    IF active > cohort.max_members THEN
        WITH released AS (
            UPDATE @schema@.cohort_members m SET is_active = false
            WHERE m.cohort_id = NEW.cohort_id AND m.is_active AND m.user_id <> NEW.user_id AND @private@.is_closed(m.user_id)
            RETURNING 1)
        SELECT active - count(*) INTO active FROM released;
    END IF;
    IF active > cohort.max_members THEN
        RAISE EXCEPTION 'cohort "%" (%) is full: it takes % members', cohort.name, cohort.id, cohort.max_members
            USING ERRCODE = 'check_violation',
                  HINT = 'Choose another cohort, or raise max_members.';
    END IF;
    RETURN NULL;
EXCEPTION WHEN integrity_constraint_violation THEN @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION keep_cohort_capacity() IS
    'Trigger: refuses a new active member if the cohort is archived or has max_members (23514). In a full cohort, soft-deleted accounts lose their places first.';
CREATE OR REPLACE TRIGGER cohort_members_keep_capacity_on_insert
    AFTER INSERT ON cohort_members
    FOR EACH ROW WHEN (NEW.is_active) EXECUTE FUNCTION keep_cohort_capacity();
CREATE OR REPLACE TRIGGER cohort_members_keep_capacity_on_update
    AFTER UPDATE OF cohort_id, is_active ON cohort_members
    FOR EACH ROW WHEN (NEW.is_active AND (NOT OLD.is_active OR OLD.cohort_id <> NEW.cohort_id))
    EXECUTE FUNCTION keep_cohort_capacity();

CREATE OR REPLACE FUNCTION keep_cohort_size() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    active bigint;
BEGIN
    SELECT count(*) INTO active FROM @schema@.cohort_members m
    WHERE m.cohort_id = NEW.id AND m.is_active;
    IF active > NEW.max_members THEN
        RAISE EXCEPTION 'cohort "%" (%) has % members, more than %', NEW.name, NEW.id, active, NEW.max_members
            USING ERRCODE = 'check_violation',
                  HINT = 'Members must leave before max_members can be lowered this far.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_cohort_size() IS
    'Trigger: max_members is not lowered below the number of active members (23514).';
CREATE OR REPLACE TRIGGER cohorts_keep_size
    BEFORE UPDATE OF max_members ON cohorts
    FOR EACH ROW WHEN (NEW.max_members < OLD.max_members) EXECUTE FUNCTION keep_cohort_size();
