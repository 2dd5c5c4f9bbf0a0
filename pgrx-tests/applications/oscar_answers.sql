-- The answers to the statement of doctor().
SELECT community_core.declare_rows(t, coalesce(c, cs), answer) FROM (VALUES
    ('basket_basket', 'owner_id', 'own'),
    ('basket_basket_vouchers, basket_line, basket_lineattribute', 'basket_id, basket_id, line_id', 'own'),
    ('catalogue_productattributevalue', 'entity_object_id', 'no'),
    ('communication_email, customer_productalert, order_order, reviews_productreview, voucher_voucherapplication', 'user_id', 'own'),
    ('order_ordernote', 'user_id', 'no'),
    ('communication_notification', 'recipient_id', 'own'),
    ('django_admin_log', 'object_id', 'no'),
    ('offer_rangeproductfileupload', 'uploaded_by_id', 'no'),
    ('order_billingaddress', 'order_order.billing_address_id', 'own'),
    ('order_shippingaddress', 'order_order.shipping_address_id', 'own'),
    ('order_communicationevent, order_line, order_lineprice, order_orderdiscount, order_orderstatuschange', 'order_id', 'own'),
    ('order_paymentevent, order_shippingevent, order_surcharge, payment_source', 'order_id', 'own'),
    ('order_lineattribute, order_orderlinediscount, order_paymenteventquantity, order_shippingeventquantity', 'line_id', 'own'),
    ('payment_transaction', 'source_id', 'own'),
    ('communication_communicationeventtype', 'order_communicationevent.event_type_id', 'no'),
    ('order_paymenteventtype', 'order_paymentevent.event_type_id', 'no'),
    ('order_shippingeventtype', 'order_shippingevent.event_type_id', 'no'),
    ('payment_sourcetype', 'payment_source.source_type_id', 'no'),
    ('wishlists_line, wishlists_wishlistsharedemail', 'wishlist_id', 'own')
) AS answers (ts, cs, answer), unnest(string_to_array(ts, ', '), string_to_array(cs, ', ')) AS keys (t, c);

-- A member of the staff writes an order's note, but it is about the customer.
SELECT community_core.declare_rows('order_ordernote', 'order_id', 'own');
