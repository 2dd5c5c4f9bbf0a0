-- Stripe's events contain names and addresses. An event is stored whole only if the erasure of its
-- user can find it: by its customer, or by the user's id.

-- A detached card keeps its former customer, so that later events of that card find the user.
CREATE OR REPLACE FUNCTION without_person(payload jsonb) RETURNS jsonb
LANGUAGE sql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
    SELECT pg_catalog.jsonb_build_object('created', payload -> 'created', 'data', pg_catalog.jsonb_build_object('object',
        (SELECT pg_catalog.jsonb_object_agg(o.key, o.value) FROM pg_catalog.jsonb_each(
             CASE pg_catalog.jsonb_typeof(payload #> '{data,object}') WHEN 'object' THEN payload #> '{data,object}' END
             || pg_catalog.jsonb_strip_nulls(pg_catalog.jsonb_build_object('customer',
                    CASE WHEN payload #>> '{data,object,customer}' IS NULL THEN payload #> '{data,previous_attributes,customer}' END,
                    'current_period_end', coalesce(payload #> '{data,object,current_period_end}',
                                                   payload #> '{data,object,items,data,0,current_period_end}')))) o
         WHERE o.key IN ('id', 'object', 'customer', 'subscription', 'status', 'currency', 'amount_total', 'amount_paid',
                         'amount_due', 'amount', 'total', 'current_period_end', 'cancel_at_period_end', 'cancel_at',
                         'charge', 'payment_intent', 'refunded', 'amount_refunded')
           AND pg_catalog.jsonb_typeof(o.value) IN ('string', 'number', 'boolean'))))
$$;
COMMENT ON FUNCTION without_person(jsonb) IS
    'Returns what accounting needs of a Stripe event: ids, amounts, status and times. Immutable. For people who leave, and for events without a customer.';

-- An application that knows only the account of a payer passes the id of that account.
CREATE OR REPLACE FUNCTION @private@.users_in_event(payload jsonb) RETURNS uuid[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    object CONSTANT jsonb := payload #> '{data,object}';
    named  CONSTANT uuid[] := ARRAY(
        SELECT (v.value #>> '{}')::uuid
        FROM jsonb_array_elements(jsonb_build_array(object -> 'client_reference_id', object #> '{metadata,user_id}')
                                  || coalesce(jsonb_path_query_array(object, '$.metadata.*'), '[]')) AS v (value)
        WHERE v.value #>> '{}' ~* '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$');
BEGIN
    IF named = '{}' THEN
        RETURN named;
    END IF;
    RETURN array_remove(ARRAY(
        SELECT coalesce((SELECT u.id FROM @schema@.users u WHERE u.id = n.id),
                        (SELECT m.user_id FROM @schema@.auth_user_map m WHERE m.auth_user_id = n.id))
        FROM unnest(named) AS n (id)), NULL);
END;
$$;
COMMENT ON FUNCTION @private@.users_in_event(jsonb) IS
    'Internal. Returns the users whose id or account a Stripe event has in client_reference_id or metadata, in that order. Stable.';

-- No erasure could reliably find an event that names neither a customer nor a user, such as a review
-- without a charge. The events customer.created, .updated and .deleted have the customer in their id,
-- and a thin event (v1.…) has only ids.
CREATE OR REPLACE FUNCTION forget_customer() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    named   uuid[];
    trimmed jsonb;
BEGIN
    IF coalesce(NEW.payload #>> '{data,object,customer}', NEW.payload #>> '{data,previous_attributes,customer}') IS NOT NULL
       OR NEW.event_type ~ '^(customer[.](created|updated|deleted)$|v[0-9]+[.])' OR NEW.payload IS NOT DISTINCT FROM OLD.payload THEN
        RETURN NEW;
    END IF;
    -- A retry or an upsert of a stored event brings no new payload.
    IF TG_OP = 'INSERT' AND EXISTS (SELECT FROM @schema@.stripe_events e
                                    WHERE e.stripe_event_id = NEW.stripe_event_id AND e.payload = NEW.payload) THEN
        RETURN NEW;
    END IF;

    named := @private@.users_in_event(NEW.payload);
    IF named <> '{}' THEN
        -- Waits for a concurrent erasure, which cannot see this row: see lock_for_deletion.
        PERFORM FROM @schema@.users u WHERE u.id = ANY (named) ORDER BY u.id FOR KEY SHARE;
        IF (SELECT bool_and(u.state <> 'deleted') FROM @schema@.users u WHERE u.id = ANY (named)) THEN
            RETURN NEW;
        END IF;
    END IF;

    trimmed := @schema@.without_person(NEW.payload);
    IF jsonb_typeof(NEW.payload #> '{data,object}') IS DISTINCT FROM 'object' AND NOT trimmed @> NEW.payload THEN
        RAISE EXCEPTION 'the payload of event % has no object in data.object', NEW.stripe_event_id
            USING ERRCODE = 'invalid_parameter_value', COLUMN = 'payload',
                  HINT = 'Pass the whole event as a JSON object, as Stripe''s webhook delivered it.';
    END IF;
    NEW.payload := trimmed;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION forget_customer() IS
    'Trigger: stores an event that names neither a customer nor a living user without its personal data. Refuses (22023) a payload that would be emptied because it lacks data.object.';
CREATE OR REPLACE TRIGGER stripe_events_forget_customer BEFORE INSERT OR UPDATE OF payload ON stripe_events
    FOR EACH ROW EXECUTE FUNCTION forget_customer();
