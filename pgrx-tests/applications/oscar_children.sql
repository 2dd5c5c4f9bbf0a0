-- The children that hold a customer's words. status() lists them in a row that is ok.
SELECT community_core.declare_personal_data('basket_line', 'basket_id', holds => 'parent');
SELECT community_core.declare_personal_data('basket_lineattribute', 'line_id', holds => 'parent');
SELECT community_core.declare_personal_data('order_line', 'order_id', holds => 'parent');
SELECT community_core.declare_personal_data('order_lineattribute', 'line_id', holds => 'parent');
SELECT community_core.declare_personal_data('payment_source', 'order_id', holds => 'parent');
SELECT community_core.declare_personal_data('payment_transaction', 'source_id', holds => 'parent');
SELECT community_core.declare_personal_data('wishlists_line', 'wishlist_id', holds => 'parent');
