-- Prints the first reference page of the extension's own functions, as Markdown: psql -qXAt -v topics=LIST.
SELECT E'# Reference: extension functions\n\n<!-- Written by `make docs` from the catalogue. Change the comments in sql/extension/ instead. -->\n';
SELECT E'All functions are in the schema `community_core`. The guides explain how they work together, and [the glossary](../glossary.md) defines their terms.\nEach example shows real `psql` output. The tables used by the examples are defined in `docs/generator/fixtures/`.\n';
SELECT :'topics';
