-- modules: none
-- clean_value receives phone numbers that begin with "Tel:", and sender names and addresses that
-- only look similar.
SELECT test.equal(community_core.clean_value('phone', typed), '+351910000004', typed)
FROM unnest(ARRAY['Tel: +351 910 000 004', 'TEL:00351910000004', 'tel:+351-910-000-004']) typed;
SELECT test.equal(community_core.clean_value('phone', typed), typed)
FROM unnest(ARRAY['Telia', 'Tel: Acme', 'whatsapp:+351910000004']) typed;
