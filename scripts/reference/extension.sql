-- Prints the first reference page of the extension's own functions, as Markdown: psql -qXAt -v topics=LIST.
SELECT E'# Reference: the functions of the extension\n\n<!-- Written by `make docs` from the catalogue. Change the comments in sql/extension/ instead. -->\n';
SELECT E'All are in schema `community_core`. The guides explain how they work together.\nEach example shows what `psql` printed when this reference was written. Its tables are in `scripts/reference/fixtures/`.\n';
SELECT :'topics';
