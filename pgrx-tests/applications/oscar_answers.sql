-- The answers to the questions of status(), one call for each.

-- These rows are the customer's.
SELECT community_core.declare_personal_data('basket_basket', 'owner_id');
SELECT community_core.declare_personal_data('communication_email', 'user_id');
SELECT community_core.declare_personal_data('communication_notification', 'recipient_id');
SELECT community_core.declare_personal_data('customer_productalert', 'user_id');
SELECT community_core.declare_personal_data('order_order', 'user_id');
SELECT community_core.declare_personal_data('reviews_productreview', 'user_id');
SELECT community_core.declare_personal_data('voucher_voucherapplication', 'user_id');
SELECT community_core.declare_personal_data('order_order', 'billing_address_id', holds => 'owned');
SELECT community_core.declare_personal_data('order_order', 'shipping_address_id', holds => 'owned');
SELECT community_core.declare_personal_data('order_ordernote', 'order_id', holds => 'parent');

-- These columns name a member of the staff.
SELECT community_core.declare_personal_data('communication_notification', 'sender_id', exported => false);
SELECT community_core.declare_personal_data('offer_rangeproductfileupload', 'uploaded_by_id', exported => false);
SELECT community_core.declare_personal_data('order_ordernote', 'user_id', exported => false);

-- These do not say whose a row is.
SELECT community_core.declare_personal_data('order_order', 'basket_id', holds => 'nobody');
SELECT community_core.declare_personal_data('reviews_vote', 'review_id', holds => 'nobody');
SELECT community_core.declare_personal_data('voucher_voucherapplication', 'order_id', holds => 'nobody');
SELECT community_core.declare_personal_data('order_paymenteventtype', 'id', holds => 'nobody');
SELECT community_core.declare_personal_data('order_shippingeventtype', 'id', holds => 'nobody');
SELECT community_core.declare_personal_data('communication_communicationeventtype', 'id', holds => 'nobody');
SELECT community_core.declare_personal_data('payment_sourcetype', 'id', holds => 'nobody');
SELECT community_core.declare_personal_data('thumbnail_kvstore', 'key', holds => 'nobody');

-- Users share these rows through link tables.
SELECT community_core.declare_personal_data('auth_group', 'id', holds => 'nobody');
SELECT community_core.declare_personal_data('auth_permission', 'id', holds => 'nobody');
SELECT community_core.declare_personal_data('partner_partner', 'id', holds => 'nobody');
