-- Lets time pass for a benchmark: every time that it has stored moves back.
CREATE PROCEDURE pass(span interval, benchmark text DEFAULT 'figures') LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('UPDATE %1$s_people SET rests_until = rests_until - %2$L::interval WHERE rests_until > now();
                    UPDATE %1$s_memory SET rests_until = rests_until - %2$L::interval;
                    UPDATE %1$s_blocks SET released_at = released_at - %2$L::interval;
                    UPDATE %1$s_groups SET released_at = released_at - %2$L::interval, renewed_at = renewed_at - %2$L::interval,
                                           reviewed_at = reviewed_at - %2$L::interval;
                    UPDATE %1$s_withdrawn SET seen = seen - %2$L::interval;
                    UPDATE %1$s_benchmark SET refreshed_at = refreshed_at - %2$L::interval', benchmark, span);
END $$;
ALTER PROCEDURE pass SET TimeZone = 'UTC';

CREATE PROCEDURE refresh(after interval DEFAULT '0', benchmark text DEFAULT 'figures') LANGUAGE plpgsql AS $$
BEGIN
    IF after > '0' THEN CALL pass(after, benchmark); END IF;
    PERFORM community_core.refresh_benchmark(benchmark);
END $$;
