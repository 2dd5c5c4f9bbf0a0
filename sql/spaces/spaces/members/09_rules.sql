-- Ordered lists that moderators write for a space: rules, flairs, templates and notes on
-- automation.

CREATE TABLE space_rules (
    id       uuid    NOT NULL DEFAULT gen_random_uuid(),
    space_id uuid    NOT NULL,
    type     text    NOT NULL,
    value    jsonb   NOT NULL,
    position integer NOT NULL,
    CONSTRAINT space_rules_pkey PRIMARY KEY (id),
    CONSTRAINT space_rules_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    -- Deferrable, so that one statement can swap the positions of two rows.
    CONSTRAINT space_rules_space_id_type_position_key UNIQUE (space_id, type, position) DEFERRABLE,
    CONSTRAINT space_rules_type_check CHECK (type IN ('rule', 'flair', 'template', 'automod')),
    CONSTRAINT space_rules_position_check CHECK (position >= 0)
);
COMMENT ON TABLE space_rules IS
    'The rules, flairs and templates of a space in their order, read by everybody who sees the space; automod entries are for moderators.';
COMMENT ON COLUMN space_rules.value IS 'The content, as the application shows it.';
COMMENT ON COLUMN space_rules.position IS
    'The sort order among the space''s entries of the same type. It must be unique among them, and not negative.';
SELECT community_core.create_value_rules('space_rules', '{"value": "json"}');

CREATE POLICY space_rules_select_anon ON space_rules
    FOR SELECT TO anon
    USING (type <> 'automod' AND community_core.memoized('may_see_space(uuid)', space_id));
CREATE POLICY space_rules_select_visible ON space_rules
    FOR SELECT TO authenticated
    USING ((type <> 'automod' AND community_core.memoized('may_see_space(uuid)', space_id))
           OR community_core.memoized('may_moderate(uuid)', space_id));
CREATE POLICY space_rules_insert_moderator ON space_rules
    FOR INSERT TO authenticated WITH CHECK (may_moderate(space_id)
                OR refuse_outsider(tableoid, 'space', space_id));
CREATE POLICY space_rules_update_moderator ON space_rules
    FOR UPDATE TO authenticated
    USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())))
    WITH CHECK (may_moderate(space_id));
CREATE POLICY space_rules_delete_moderator ON space_rules
    FOR DELETE TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())));
SELECT community_core.protect_columns('space_rules', immutable => '{space_id}');
