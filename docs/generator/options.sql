-- Prints the page of all options, as Markdown: psql -qXAt.
SELECT $page$# Options

<!-- Written by `make docs` from community_core.known_options(). Change the descriptions in src/ instead. -->

An option configures one table, log or benchmark. `set_option(relation, name, value)` sets it, and a NULL value resets it.
`options(relation)` lists the current values. Options are included in dumps. [Settings](settings.md) apply to a whole database instead.

| feature | option | accepts | default | meaning |
|---|---|---|---|---|$page$;
SELECT format('| %s | `%s` | %s | %s | %s |', engine, name, replace(accepts, '|', '\|'),
              coalesce('`' || nullif(default_value, '') || '`', 'none'), replace(description, '|', '\|'))
FROM community_core.known_options() ORDER BY engine COLLATE "C", name COLLATE "C";
