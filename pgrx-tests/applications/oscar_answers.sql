-- The statement of doctor(), with its answers.
SELECT community_core.declare_rows(t, c, answer) FROM (VALUES
    ('public.basket_basket', 'owner_id', 'own', 'exported now'),
    ('public.communication_notification', 'recipient_id', 'own', 'or sender_id'),
    ('public.communication_email', 'user_id', 'own', 'exported now'),
    ('public.customer_productalert', 'user_id', 'own', 'exported now'),
    ('public.order_order', 'user_id', 'own', 'exported now'),
    ('public.order_ordernote', 'user_id', 'no', 'exported now'),
    ('public.reviews_productreview', 'user_id', 'own', 'exported now'),
    ('public.voucher_voucherapplication', 'user_id', 'own', 'exported now'),
    ('public.basket_basket_vouchers', 'basket_id', 'no', 'child of basket_basket'),
    ('public.basket_line', 'basket_id', 'own', 'child of basket_basket, or stockrecord_id'),
    ('public.order_billingaddress', 'public.order_order.billing_address_id', 'own', ''),
    ('public.auth_group', 'public.auth_user_groups.group_id', 'no', 'users may share it'),
    ('public.order_communicationevent', 'order_id', 'own', 'child of order_order'),
    ('public.order_line', 'order_id', 'own', 'child of order_order, or stockrecord_id'),
    ('public.order_lineprice', 'order_id', 'own', 'child of order_order, or line_id'),
    ('public.order_orderdiscount', 'order_id', 'own', 'child of order_order'),
    ('public.order_orderstatuschange', 'order_id', 'own', 'child of order_order'),
    ('public.order_paymentevent', 'order_id', 'own', 'child of order_order, or shipping_event_id'),
    ('public.order_shippingevent', 'order_id', 'own', 'child of order_order'),
    ('public.order_surcharge', 'order_id', 'own', 'child of order_order'),
    ('public.payment_source', 'order_id', 'own', 'child of order_order'),
    ('public.auth_permission', 'public.auth_user_user_permissions.permission_id', 'no', 'users may share it'),
    ('public.order_shippingaddress', 'public.order_order.shipping_address_id', 'own', ''),
    ('public.wishlists_line', 'wishlist_id', 'own', 'child of wishlists_wishlist'),
    ('public.wishlists_wishlistsharedemail', 'wishlist_id', 'own', 'child of wishlists_wishlist'),
    ('public.order_paymenteventquantity', 'event_id', 'own', 'child of order_paymentevent, or line_id'),
    ('public.order_shippingeventquantity', 'event_id', 'own', 'child of order_shippingevent, or line_id'),
    ('public.communication_communicationeventtype', 'public.order_communicationevent.event_type_id', 'no', ''),
    ('public.order_paymenteventtype', 'public.order_paymentevent.event_type_id', 'no', ''),
    ('public.order_shippingeventtype', 'public.order_shippingevent.event_type_id', 'no', ''),
    ('public.auth_group_permissions', 'group_id', 'no', 'child of auth_group, or permission_id'),
    ('public.basket_lineattribute', 'line_id', 'own', 'child of basket_line'),
    ('public.order_lineattribute', 'line_id', 'own', 'child of order_line'),
    ('public.order_orderlinediscount', 'line_id', 'own', 'child of order_line, or order_discount_id'),
    ('public.partner_partner', 'public.order_line.partner_id', 'no', 'or public.partner_partner_users.partner_id'),
    ('public.payment_transaction', 'source_id', 'own', 'child of payment_source'),
    ('public.payment_sourcetype', 'public.payment_source.source_type_id', 'no', ''),
    ('public.partner_partneraddress', 'partner_id', 'no', 'child of partner_partner'),
    ('public.partner_stockrecord', 'partner_id', 'no', 'child of partner_partner'),
    ('public.partner_stockalert', 'stockrecord_id', 'no', 'child of partner_stockrecord')
) AS answers (t, c, answer, note) WHERE answer IS NOT NULL;

-- A member of the staff writes an order's note, but it is about the customer.
SELECT community_core.declare_rows('order_ordernote', 'order_id', 'own');
-- This lone key is exported without a question, and names a member of the staff.
SELECT community_core.declare_rows('offer_rangeproductfileupload', 'uploaded_by_id', 'no');
