-- Tables that an application usually has already: goals, courses, profiles and what people did. An
-- existing table of that name is adopted with its rows and columns. The module adds no policy for
-- app roles to these tables. In a new database only service_role reads and writes them, until the
-- application adds policies.

CREATE TABLE track_goals (
    id       uuid NOT NULL DEFAULT gen_random_uuid(),
    track_id @type_of:track_goals.track_id:uuid@,
    CONSTRAINT track_goals_pkey PRIMARY KEY (id)
);
COMMENT ON TABLE track_goals IS
    'The goals a person can work towards, each on a track of the application.';

CREATE TABLE courses (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    CONSTRAINT courses_pkey PRIMARY KEY (id)
);
COMMENT ON TABLE courses IS
    'The application''s courses. A row of user_actions that refers to a course counts as a lesson.';

CREATE TABLE profiles (
    id               uuid NOT NULL,
    current_goal_id  uuid,
    current_track_id @type_of:profiles.current_track_id:uuid@,
    CONSTRAINT profiles_pkey PRIMARY KEY (id),
    CONSTRAINT profiles_id_fkey FOREIGN KEY (id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT profiles_current_goal_id_fkey
        FOREIGN KEY (current_goal_id) REFERENCES track_goals (id) ON DELETE SET NULL
);
COMMENT ON TABLE profiles IS 'The application''s people, one row per user.';
COMMENT ON COLUMN profiles.id IS 'The user, as in auth.users.';
COMMENT ON COLUMN profiles.current_goal_id IS
    'The active goal that the person started or resumed last; maintained by triggers on user_goal_history.';
COMMENT ON COLUMN profiles.current_track_id IS
    'A column for the application. The module neither reads nor writes it.';
CREATE INDEX profiles_current_goal_id_idx ON profiles (current_goal_id);

ALTER TABLE profiles ADD COLUMN display_name @type_of:profiles.display_name:text@;
ALTER TABLE profiles ADD COLUMN avatar_url @type_of:profiles.avatar_url:text@;
COMMENT ON COLUMN profiles.display_name IS
    'The name beside posts. Until it is first set, the name given at sign-up is shown.';
COMMENT ON COLUMN profiles.avatar_url IS
    'The address of the picture beside posts. Until it is first set, the picture given at sign-up is shown.';
SELECT community_core.create_value_rules('profiles',
    '{"display_name": "name", "avatar_url": "link"}');

CREATE TABLE user_actions (
    id             uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id        uuid        NOT NULL,
    action_type_id @type_of:user_actions.action_type_id:uuid@,
    goal_id        uuid,
    points         @type_of:user_actions.points:integer@,
    description    @type_of:user_actions.description:text@,
    metadata       @type_of:user_actions.metadata:jsonb@,
    action_date    @type_of:user_actions.action_date:timestamptz@ DEFAULT now(),
    created_at     @type_of:user_actions.created_at:timestamptz@ DEFAULT now(),
    CONSTRAINT user_actions_pkey PRIMARY KEY (id),
    CONSTRAINT user_actions_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT user_actions_goal_id_fkey
        FOREIGN KEY (goal_id) REFERENCES track_goals (id) ON DELETE SET NULL
);
COMMENT ON TABLE user_actions IS
    'Actions of people towards their goals. The metrics of a completed goal are computed from them.';
COMMENT ON COLUMN user_actions.action_date IS
    'The time or day of the action; NULL: the time at which it was recorded.';

ALTER TABLE user_actions ADD COLUMN title text;
ALTER TABLE user_actions ADD COLUMN details text;
ALTER TABLE user_actions ADD COLUMN course_id uuid
    CONSTRAINT user_actions_course_id_fkey REFERENCES courses (id) ON DELETE SET NULL;
COMMENT ON COLUMN user_actions.course_id IS
    'The course, if the action was a lesson; otherwise NULL.';
CREATE INDEX user_actions_user_id_goal_id_action_date_idx
    ON user_actions (user_id, goal_id, action_date);
CREATE INDEX user_actions_goal_id_idx ON user_actions (goal_id);
CREATE INDEX user_actions_course_id_idx ON user_actions (course_id);
