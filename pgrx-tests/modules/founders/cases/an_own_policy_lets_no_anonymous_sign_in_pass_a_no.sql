-- modules: founders
-- The application's policies compare with auth.uid(), so they admit an anonymous sign-in (2).
-- Ada (1) has said no to messages and introductions.
SET search_path = founders;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 2) n;
INSERT INTO consent_preferences (user_id, category, enabled) VALUES (test.id(1), 'messaging', false), (test.id(1), 'investor_intros', false);
CREATE POLICY own ON founder_messages FOR INSERT TO authenticated WITH CHECK (sender_id = auth.uid());
CREATE POLICY own ON founder_connections FOR INSERT TO authenticated WITH CHECK (requester_id = auth.uid());

SELECT test.be(2), set_config('request.jwt.claims', (auth.jwt() || '{"is_anonymous": true}')::text, false);
SELECT test.fails($$INSERT INTO founder_messages (recipient_id, content) VALUES (test.id(1), 'Hello')$$, '42501', 'Sign in first');
SELECT test.fails($$INSERT INTO founder_connections (recipient_id, source) VALUES (test.id(1), 'fred_suggestion')$$, '42501', 'Sign in first');
