-- The map of personal data: money and events. A column with a foreign key to a person needs no
-- declaration if all columns of its rows are exported, and the key's ON DELETE action is all that
-- an erasure needs.

SELECT community_core.declare_personal_data('payment_methods', 'profile_id',
    exclude => '{external_id,pii_ciphertext,pii_iv,pii_tag}');
SELECT community_core.declare_personal_data('pledges', 'profile_id',
    erasure => 'The pledge is cancelled, and stays without the id.');
SELECT community_core.declare_personal_data('pledges', 'target_id', exported => false,
    stays => true,
    erasure => 'The id of the recipient stays for accounting. It leads to no account.');
SELECT community_core.declare_personal_data('donations', 'target_id', exported => false,
    stays => true,
    erasure => 'The id of the recipient stays for accounting. It leads to no account.');
SELECT community_core.declare_personal_data('donations', 'receipt_url', holds => 'copy',
    covers => '{external_id}', stays => true,
    erasure => 'The provider''s references stay for accounting.');
SELECT community_core.declare_personal_data('payout_accounts', 'profile_id',
    exclude => '{kyc_metadata,pii_ciphertext,pii_iv,pii_tag}',
    covers => '{kyc_metadata,pii_ciphertext}',
    erasure => 'The account is closed, and stays without these values.');
SELECT community_core.declare_personal_data('payout_accounts', 'external_account_id',
    holds => 'copy', stays => true, erasure => 'The provider''s reference stays for accounting.');
SELECT community_core.declare_personal_data('payout_account_checks', 'kyc_metadata',
    holds => 'copy', erasure => 'The row is deleted.');
SELECT community_core.declare_personal_data('payout_jobs', 'payout_account_id', holds => 'parent',
    erasure => 'The payout stays with the closed account. That of a bounty is deleted if it was never sent.');
SELECT community_core.declare_personal_data('bounty_transactions', 'bounty_id', holds => 'parent',
    covers => '{recipient_id,reason}', stays => true,
    erasure => 'The ledger stays as it is, for accounting.');
SELECT community_core.declare_personal_data('reported_payments', 'payment_id', holds => 'copy',
    covers => '{target_id,refund_id,partial_refund_ids}', stays => true,
    erasure => 'The provider''s references stay for accounting, and so that a refund that is due can be made.');
SELECT community_core.declare_personal_data('event_tickets', 'profile_id', exclude => '{qr_code}');
SELECT community_core.declare_personal_data('events', 'description', holds => 'copy',
    covers => '{title,venue,location,accessibility_notes}',
    erasure => 'The texts that the person wrote are redacted. So are their copies in notifications and webhook payloads.');
SELECT community_core.declare_personal_data('event_ticket_types', 'description', holds => 'copy',
    covers => '{name}', stays => true,
    erasure => 'The text belongs to the space and has no recorded author. It stays.');
SELECT community_core.declare_personal_data('event_access', 'meeting_link', holds => 'copy',
    covers => '{recording_url}', stays => true,
    erasure => 'The links stay, because ticket holders depend on them.');
