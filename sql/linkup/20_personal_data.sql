-- The map of personal data: LinkUp. An erased user stays as an anonymous row, so no key to users
-- cascades. A column with a foreign key to a person needs no declaration if all columns of its rows
-- are exported, and the key's ON DELETE action is all that an erasure needs.

SELECT community_core.declare_personal_data('users', 'id', exclude => '{phone_hash}',
    covers => '{first_name,last_name,phone_e164,email,birthday}',
    erasure => 'The row stays as an anonymous user: without name, number, address, birthday and account.');
SELECT community_core.declare_personal_data('users', 'phone_hash', holds => 'copy', stays => true,
    erasure => 'After a suspension, a strike, a hold, or an unresolved report or incident, the hash stays for 12 months, so that the person cannot return as new.');
SELECT community_core.declare_personal_data('former_user_identifiers', 'person_id',
    covers => '{value}');
SELECT community_core.declare_personal_data('otp_sessions', 'user_id', exclude => '{otp_hash}');
SELECT community_core.declare_personal_data('magic_links', 'user_id', exclude => '{token_hash}');
SELECT community_core.declare_personal_data('conversation_sessions', 'user_id',
    exclude => '{state_token}');
SELECT community_core.declare_personal_data('profiles', 'user_id',
    covers => '{fingerprint,activity_patterns,boundaries,preferences,active_intent}',
    erasure => 'The profile is emptied.');
SELECT community_core.declare_personal_data('region_memberships', 'user_id',
    erasure => 'The row stays with the anonymous user, and is released.');
CREATE INDEX domain_events_entity_id_idx ON domain_events (entity_id);
SELECT community_core.declare_personal_data('domain_events', 'entity_id', covers => '{payload}',
    erasure => 'An event about the user loses its payload. Other events that are tied to the user by an id are redacted.');
SELECT community_core.declare_personal_data('skipped_rows', 'row_id', exported => false,
    stays => true, erasure => 'The id stays until the next run of the job.');

-- Messages
SELECT community_core.declare_personal_data('sms_messages', 'user_id',
    covers => '{from_e164,to_e164,body_ciphertext}',
    erasure => 'The row stays with the anonymous user, without body and number.');
SELECT community_core.declare_personal_data('sms_outbound_jobs', 'user_id',
    exclude => '{body_ciphertext,body_iv,body_tag}',
    covers => '{to_e164,body_ciphertext,last_error}',
    erasure => 'The row stays with the anonymous user, without body and number.');
SELECT community_core.declare_personal_data('message_events', 'user_id', exclude => '{payload}',
    covers => '{payload}',
    erasure => 'The event loses its payload. Another user''s event loses the person''s id, address and number.');

-- Billing
SELECT community_core.declare_personal_data('stripe_customers', 'user_id',
    erasure => 'The row stays with the anonymous user, for accounting.');
SELECT community_core.declare_personal_data('additional_stripe_customers', 'user_id',
    erasure => 'The row stays with the anonymous user, for accounting.');
SELECT community_core.declare_personal_data('subscriptions', 'user_id',
    erasure => 'The row stays with the anonymous user, for accounting.');
SELECT community_core.declare_personal_data('entitlements', 'user_id',
    erasure => 'The row stays with the anonymous user, for accounting.');
SELECT community_core.declare_personal_data('stripe_events', 'payload', holds => 'copy',
    erasure => 'The event keeps only ids, amounts, status and times. Another customer''s event loses the person''s id, address and number.');

-- Meetings
SELECT community_core.declare_personal_data('linkups', 'initiator_user_id',
    covers => '{venue,canceled_reason,brief}',
    erasure => 'The row stays with the anonymous user, without venue and reason. The brief is redacted. An open LinkUp is canceled.');
-- An invite that was never sent would show that another user has blocked the person.
SELECT community_core.declare_personal_data('linkup_invites', 'invited_user_id',
    condition => 'sent_at IS NOT NULL',
    exclude => '{explainability}', covers => '{offered_options,selected_option}',
    erasure => 'The row stays with the anonymous user, without its options. An open invite is closed.');
SELECT community_core.declare_personal_data('linkup_invite_explanations', 'explainability',
    holds => 'copy',
    erasure => 'The explanation of the person''s invite is deleted. Those of the person''s LinkUps are redacted.');
SELECT community_core.declare_personal_data('linkup_participants', 'user_id',
    erasure => 'The row stays with the anonymous user. A confirmed place is canceled.');
SELECT community_core.declare_personal_data('linkup_outcomes', 'user_id', covers => '{feedback}',
    erasure => 'The row stays with the anonymous user, without the feedback.');
SELECT community_core.declare_personal_data('contact_exchange_choices', 'target_user_id',
    exported => false);
SELECT community_core.declare_personal_data('latest_answers', 'target_user_id', exported => false);

-- Safety. A reason may quote a reporter, so the export has none.
SELECT community_core.declare_personal_data('user_blocks', 'blocked_user_id', exported => false);
SELECT community_core.declare_personal_data('safety_holds', 'user_id',
    exclude => '{reason,applied_by_admin}', covers => '{reason}', stays => true,
    erasure => 'The row stays with the anonymous user, as evidence.');
SELECT community_core.declare_personal_data('user_strikes', 'user_id', exclude => '{reason}',
    covers => '{reason}', stays => true,
    erasure => 'The row stays with the anonymous user, as evidence.');
SELECT community_core.declare_personal_data('safety_reports', 'reporter_user_id',
    exclude => '{reporter_phone_hash}', covers => '{details,reporter_phone_hash}',
    erasure => 'The row stays with the anonymous user. Its details are redacted. The hash leaves with that in users.');
SELECT community_core.declare_personal_data('safety_reports', 'reported_user_id', exported => false,
    covers => '{details}', stays => true,
    erasure => 'The reporter''s words stay as evidence until they are 12 months old.');
SELECT community_core.declare_personal_data('safety_incidents', 'reporter_user_id',
    exported => false, covers => '{details,reporter_phone_hash}',
    erasure => 'The row stays with the anonymous user. Its details are redacted. The hash leaves with that in users.');
SELECT community_core.declare_personal_data('safety_incidents', 'user_id', exported => false,
    covers => '{details}', stays => true,
    erasure => 'The incident stays as evidence until it is 12 months old.');
SELECT community_core.declare_personal_data('admin_audit_log', 'target_id', exported => false,
    covers => '{reason,payload}',
    erasure => 'The entry stays without these values, and its seal still verifies.');
SELECT community_core.declare_personal_data('admin_audit_log', 'payload', holds => 'copy',
    stays => true, erasure => 'An entry about another user is sealed, so a text in it stays.');
SELECT community_core.declare_personal_data('admin_audit_log', 'admin_user_id', exported => false,
    stays => true, erasure => 'The id stays, because administrators answer for their actions.');
SELECT community_core.declare_personal_data('admin_users', 'email', holds => 'copy', stays => true,
    erasure => 'An administrator is tied to no account. The row stays until the service deletes it.');
