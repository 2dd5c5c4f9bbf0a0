CREATE TABLE community_state.rule (
    id                     uuid   NOT NULL DEFAULT gen_random_uuid(),
    kind                   text   NOT NULL,
    name                   text   NOT NULL,
    table_name             text   NOT NULL,
    partner                text   NOT NULL,
    other_names            text[] NOT NULL DEFAULT '{}',
    other_partners         text[] NOT NULL DEFAULT '{}',
    trigger_name           text   NOT NULL,
    argument               text   NOT NULL,
    former_columns         text[] NOT NULL DEFAULT '{}',
    former_partner_columns text[] NOT NULL DEFAULT '{}',
    renamed_sources        jsonb  NOT NULL DEFAULT '{}',
    CONSTRAINT rule_pkey PRIMARY KEY (id)
);
CREATE INDEX rule_table_name_idx ON community_state.rule (table_name);
CREATE INDEX rule_renamed_idx ON community_state.rule (kind) WHERE other_names || other_partners <> '{}';
COMMENT ON TABLE community_state.rule IS 'The rules on the application''s tables that no call has detached. status() compares them with the triggers, which alone define a rule.';
COMMENT ON COLUMN community_state.rule.kind IS 'The function of the rule''s triggers.';
COMMENT ON COLUMN community_state.rule.name IS 'The column or policy that tells the rule from others of its kind, or the empty text.';
COMMENT ON COLUMN community_state.rule.partner IS 'The second table of the rule, such as a rollup''s parent, or the empty text.';
COMMENT ON COLUMN community_state.rule.other_names IS 'The former names of the table, and the later names of the tables that took them.';
COMMENT ON COLUMN community_state.rule.other_partners IS 'As other_names, for the partner.';
COMMENT ON COLUMN community_state.rule.former_columns IS 'The former names of the table''s columns that the rule uses.';
COMMENT ON COLUMN community_state.rule.renamed_sources IS 'The present name of each table or view that the rule reads through a view, by its former name.';
ALTER TABLE community_state.rule ENABLE ROW LEVEL SECURITY;
