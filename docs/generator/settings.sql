-- Prints the page of all settings, as Markdown: psql -qXAt.
LOAD 'community_core';
SELECT E'# Settings\n\n<!-- Written by `make docs` from pg_settings. Change the descriptions in src/ instead. -->\n';
SELECT E'These configuration parameters are set like any other, for example with `ALTER DATABASE community SET community_core.min_k = 10`. The change applies to new connections.\n';
SELECT E'| setting | default | minimum | set by | meaning |\n|---|---|---|---|---|';
SELECT format('| `%s` | %s | %s | %s | %s |', name, '`' || nullif(boot_val, '') || '`', min_val,
              CASE context WHEN 'user' THEN 'any role' ELSE context END, concat_ws(' ', short_desc, nullif(nullif(extra_desc, short_desc), '')))
FROM pg_settings WHERE name LIKE 'community\_core.%' ORDER BY name COLLATE "C";
