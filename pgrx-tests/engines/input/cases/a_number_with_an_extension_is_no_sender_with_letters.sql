-- modules: none
-- clean_value receives phone numbers followed by an extension or a remark, and SMS senders that
-- really contain letters.
SELECT test.equal(community_core.clean_value('phone', typed), NULL, typed)
FROM unnest(ARRAY['+1 555 0100 ext. 4', '+14155550100x12', 'tel:+1-415-555-0100;ext=4', '+351 910 000 004 (mobile)']) typed;
SELECT test.equal(community_core.clean_value('phone', typed), typed)
FROM unnest(ARRAY['+Bank', '+1 Bank', '1800Flowers', '+14155550100@sms.example.org', 'rcs:+14155550100']) typed;
