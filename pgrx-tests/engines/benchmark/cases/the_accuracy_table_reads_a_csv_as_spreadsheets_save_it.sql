-- modules: none
-- slow
\setenv SEEDS 1
\setenv RUNS 9/1
\set measure '"$TESTS/../scripts/measure-benchmark" /dev/stdin pay "city, town" 2>&1 || true'
\set table `printf '\357\273\277Report\r\n\r\nPay;City, town\r\n10,5;A\r\n11;A\r\n12;A\r\n13;A\r\n14;A\r\nNA;A\r\n60,5;\r\n' | :measure`
SELECT test.holds(:'table' ~ '5 at once \| +100.0 ', :'table');
\set refusal `printf 'pay,"city, town"\n"1,234",A\n' | :measure`
SELECT test.holds(:'refusal' ~ '^line 2: "1,234" is not a plain number', :'refusal');
\set refusal `printf 'pay\t"city, town"\n950\tA\n52.000\tA\n' | :measure`
SELECT test.holds(:'refusal' ~ '^line 3: "52.000" is not a plain number', :'refusal');
\set refusal `printf 'pay,"city, town"\n1,A\n2,"A\n3,A\n4,A\n' | :measure`
SELECT test.holds(:'refusal' ~ 'line 3: unexpected end of data', :'refusal');
\set refusal `printf 'pay,"city, town"\n1,A\n2,"A\n3,A\n4,A"\n' | :measure`
SELECT test.holds(:'refusal' ~ '^line 3: a quoted cell seems to contain the next rows', :'refusal');
-- 10.5 shows that the point of 11.125 is decimal.
\set table `printf '"pay"\t"city, town"\n10.5\tA\n11.125\tA\n12\tA\n13\tA\n14\tA\n' | :measure`
SELECT test.holds(:'table' ~ '5 at once \| +100.0 ', :'table');
