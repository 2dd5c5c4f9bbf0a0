-- The map of personal data: the forum. A column with a foreign key to a person needs no declaration
-- if all columns of its rows are exported, and the key's ON DELETE action is all that an erasure
-- needs.

SELECT community_core.declare_personal_data('community_posts', 'author_id',
    erasure => 'The post is deleted, with other people''s replies and likes.');
SELECT community_core.declare_personal_data('search_words', 'words', holds => 'copy',
    erasure => 'The words are deleted with their post.');
SELECT community_core.declare_personal_data('goal_metrics', 'user_goal_history_id',
    holds => 'parent', erasure => 'The row is deleted.');
SELECT community_core.declare_personal_data('resource_downloads', 'user_id',
    covers => '{ip_address,user_agent}', erasure => 'The download stays without these values.');
CREATE INDEX resource_downloads_lower_email_idx ON resource_downloads (lower(email))
    WHERE email IS NOT NULL;
SELECT community_core.declare_personal_data('resource_downloads', 'email', holds => 'address',
    dated_by => 'downloaded_at', covers => '{ip_address,user_agent}',
    erasure => 'The download stays without these values.');
SELECT community_core.declare_personal_data('reports', 'reporter_id',
    exclude => '{reported_id,handled_by}', covers => '{reason}',
    erasure => 'The report stays without the id and the reason.');
SELECT community_core.declare_personal_data('reports', 'handled_by',
    exclude => '{reporter_id,reported_id,target_id,reason}', covers => '{resolution_notes}',
    erasure => 'The row stays without the id. Its texts are redacted.');
SELECT community_core.declare_personal_data('reports', 'reported_id', exported => false,
    erasure => 'The report stays without the id. The reporter''s and the moderator''s words stay, because they justify the decision.');
SELECT community_core.declare_personal_data('report_evidence', 'content', holds => 'copy',
    stays => true,
    erasure => 'Evidence stays for 12 months under a pseudonym. It is redacted at the report, but keeps a name that carries its substance.');
