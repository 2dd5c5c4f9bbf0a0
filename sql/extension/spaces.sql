-- The comments of the native functions of the spaces module.

COMMENT ON FUNCTION looks_like_card_number(text) IS
$$Internal. Checks whether a text contains a number that looks like that of a payment card.

The number has the start and length of a card network, passes the Luhn check (ISO/IEC 7812-1), and is written together
or grouped as on a card. Times, dated references, hashes and UUIDs do not match.

Arguments:
- text: The text. If NULL, the result is NULL.

Errors: None.

Example:
SELECT community_core.looks_like_card_number('paid with 4111 1111 1111 1111');
$$;

COMMENT ON FUNCTION uuid_v7() IS
$$Internal. Returns a new time-ordered id (RFC 9562, version 7).

The ids of one session are strictly increasing.

Errors: None.

Example:
SELECT community_core.uuid_v7() AS earlier \gset
SELECT community_core.uuid_v7() > :'earlier' AS is_later;
$$;

COMMENT ON FUNCTION automod_config_fault(text, text) IS
$$Internal. Returns the first error in the config of an automod rule, with its path, or NULL if there is none.

Arguments:
- rule_type: `rate_limit` (with the keys `count` and `seconds`), `first_post` (`count`), `banned_domain` (`domains`) or
  `trust_score` (`minimum`).
- config: JSON text. Every type also accepts `action` (`refuse` or `hold`), `message`, and `content` (a list of `post`,
  `answer` and `comment`). If NULL, the result is NULL.

Errors:
- 22001: `config` has more than 4 MB.

Example:
SELECT community_core.automod_config_fault('rate_limit', '{"count": 5}');
$$;

COMMENT ON FUNCTION automod_verdict(text[], text[], float8[], text, text[]) IS
$$Internal. Checks a text against automod rules.

A rule that rejects the text takes precedence over one that holds it for review. A NULL argument gives no row.

Arguments:
- rule_types, configs: The rules, as for `automod_config_fault`.
- facts: A number for each rule: the author's writes within the seconds of a `rate_limit`, published texts for
  `first_post`, or points for `trust_score`. NULL counts as 0.
- content_type: `post`, `answer` or `comment`.
- texts: The parts of the text.

Returns: The position of the deciding rule (from 1), `refuse` or `hold`, and its message. There is no row if no rule is
broken.

Errors:
- 22023: A config is invalid, or the lists have different lengths.

Example:
SELECT * FROM community_core.automod_verdict('{first_post}', '{"{}"}', '{0}', 'post', '{Hello}');
$$;

COMMENT ON FUNCTION webhook_signature(text, bigint, text) IS
$$Returns the signature of a webhook.

The receiver should recompute and compare the signature, and reject old timestamps. A NULL argument gives NULL.

Arguments:
- secret: The secret that sender and receiver share.
- timestamp: The time of sending, in seconds since 1970.
- body: The body as it is sent.

Returns: HMAC-SHA256 over the timestamp in decimal digits, a full stop and the body in UTF-8, as 64 lower-case
hexadecimal digits.

Errors: None.

Example:
SELECT community_core.webhook_signature('a secret of the two', 1767225600, '{"type": "post.created"}');
$$;
