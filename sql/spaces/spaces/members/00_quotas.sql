-- Counts the rows that each member adds, to enforce the daily quotas set by create_value_rules.

CREATE TABLE quota_usage (
    user_id   uuid        NOT NULL,
    quota     text        NOT NULL,
    used      integer     NOT NULL,
    resets_at timestamptz NOT NULL,
    CONSTRAINT quota_usage_pkey PRIMARY KEY (user_id, quota),
    CONSTRAINT quota_usage_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE
);
COMMENT ON TABLE quota_usage IS
    'The number of rows that each member has added under each quota. Written by triggers. The service deletes a row to reset the count.';
COMMENT ON COLUMN quota_usage.resets_at IS
    '24 hours after the first counted row. The count then starts again.';
