-- Defines who is an active member, keeps an active owner in each space, and reports the spaces that
-- have none.

CREATE OR REPLACE FUNCTION @private@.is_active(member space_members) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN member.status = 'active' AND NOT @private@.is_barred(member.profile_id, member.space_id)
       AND NOT @schema@.is_shadow_banned(member.profile_id, member.space_id);
END;
$$;
COMMENT ON FUNCTION @private@.is_active(space_members) IS
    'Internal. Checks that a member has joined, and is neither soft-deleted nor under a ban or shadow ban. Stable.';

CREATE OR REPLACE FUNCTION @private@.has_active_owner(space_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.space_members m
                   WHERE m.space_id = has_active_owner.space_id AND m.role = 'owner' AND @private@.is_active(m.*));
END;
$$;
COMMENT ON FUNCTION @private@.has_active_owner(uuid) IS
    'Internal. Checks whether a space has an active owner. Stable.';

CREATE OR REPLACE FUNCTION @private@.next_owner(space_id uuid) RETURNS uuid
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    candidate @schema@.space_members;
BEGIN
    -- As a WHERE condition, is_active would run for every member before the sort.
    FOR candidate IN
        SELECT m.* FROM @schema@.space_members m WHERE m.space_id = next_owner.space_id
        ORDER BY m.role = 'moderator' DESC, m.joined_at, m.profile_id
    LOOP
        IF @private@.is_active(candidate) THEN
            RETURN candidate.profile_id;
        END IF;
    END LOOP;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.next_owner(uuid) IS
    'Internal. Returns the active moderator who joined first, or else the active member who did, or NULL. Stable.';

-- Updates the space's row instead of only locking it. So if two owners leave at the same time, the
-- second waits or fails, at every isolation level.
CREATE OR REPLACE FUNCTION keep_an_owner() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    heir_id uuid;
BEGIN
    UPDATE @schema@.spaces s SET updated_at = now() WHERE s.id = OLD.space_id;
    IF NOT FOUND OR @private@.has_active_owner(OLD.space_id) THEN
        RETURN NULL;
    ELSIF EXISTS (SELECT FROM @schema@.profiles p WHERE p.id = OLD.profile_id) THEN
        -- Staff must be able to ban an owner whose co-owner is inactive. check_owners then reports the space.
        IF @schema@.is_staff() AND EXISTS (SELECT FROM @schema@.space_members m WHERE m.space_id = OLD.space_id AND m.role = 'owner') THEN
            RETURN NULL;
        END IF;
        RAISE EXCEPTION 'person % is the last owner of space %', OLD.profile_id, OLD.space_id
            USING ERRCODE = 'check_violation', HINT = 'Make another active member an owner first.';
    END IF;
    -- The owner's account is deleted. The lock waits for a concurrent ban or departure of the heir, which changes the choice.
    LOOP
        heir_id := @private@.next_owner(OLD.space_id);
        PERFORM FROM @schema@.space_members m WHERE m.space_id = OLD.space_id AND m.profile_id = heir_id FOR NO KEY UPDATE;
        EXIT WHEN heir_id IS NOT DISTINCT FROM @private@.next_owner(OLD.space_id);
    END LOOP;
    UPDATE @schema@.space_members m SET role = 'owner' WHERE m.space_id = OLD.space_id AND m.profile_id = heir_id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION keep_an_owner() IS
    'Trigger: the last active owner of a space cannot leave or lose the role (23514). If the account is deleted, the active moderator or else the active member who joined first becomes an owner.';
CREATE OR REPLACE TRIGGER space_members_keep_an_owner
    AFTER UPDATE OF role, space_id, profile_id ON space_members FOR EACH ROW
    WHEN (OLD.role = 'owner' AND (NEW.role <> 'owner' OR NEW.space_id <> OLD.space_id))
    EXECUTE FUNCTION keep_an_owner();
CREATE OR REPLACE TRIGGER space_members_keep_an_owner_on_delete
    AFTER DELETE ON space_members FOR EACH ROW WHEN (OLD.role = 'owner')
    EXECUTE FUNCTION keep_an_owner();

CREATE OR REPLACE FUNCTION check_owners()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT $name$@schema@.spaces $name$ || s.id, 'warn', 1::numeric, 'rows',
           format('space "%s" has members but no active owner', s.slug),
           format('SELECT * FROM %s.space_members WHERE space_id = %L', $name$@schema@$name$, s.id) || @private@.sql_comment(format(
               CASE WHEN heir.id IS NULL
                    THEN 'to remove the members, who are all banned or soft-deleted: DELETE FROM %s.space_members WHERE space_id = %L;'
                    ELSE 'to promote the active moderator or member who joined first: SELECT %s.set_member_role(%L, %L, ''owner'');' END,
               $name$@schema@$name$, s.id, heir.id))
    FROM @schema@.spaces s, @private@.next_owner(s.id) AS heir (id)
    WHERE NOT @private@.has_active_owner(s.id)
      -- An inactive owner is no problem while no member is active either.
      AND (heir.id IS NOT NULL
           OR (SELECT bool_and(m.role <> 'owner') FROM @schema@.space_members m WHERE m.space_id = s.id AND m.status = 'active'))
    ORDER BY s.id LIMIT 100;
$$;
COMMENT ON FUNCTION check_owners() IS
    'Internal. Reports up to 100 spaces that have members but no active owner. Stable. For community_core.status().';
