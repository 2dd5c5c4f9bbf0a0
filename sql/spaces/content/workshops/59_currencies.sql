-- Currencies, their number of decimals, and rounding. Amounts are numeric(20,4), because no
-- currency of ISO 4217 has more than four decimals. Withdrawn currencies stay in the list, because
-- old rows use them. Constraints on tables of money name both fits_currency and currency_decimals.
-- So both functions stay if the module is removed without its tables.

CREATE OR REPLACE FUNCTION currency_decimals(currency text) RETURNS int
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN CASE
        WHEN currency = ANY ('{BIF,CLP,DJF,GNF,ISK,JPY,KMF,KRW,PYG,RWF,UGX,UYI,VND,VUV,XAF,XOF,XPF}') THEN 0
        WHEN currency = ANY ('{BHD,IQD,JOD,KWD,LYD,OMR,TND}') THEN 3
        WHEN currency = ANY ('{CLF,UYW}') THEN 4
        WHEN currency = ANY ('{
            AED,AFN,ALL,AMD,AOA,ARS,AUD,AWG,AZN,BAM,BBD,BDT,BMD,BND,BOB,BOV,BRL,BSD,BTN,BWP,BYN,BZD,CAD,CDF,
            CHE,CHF,CHW,CNY,COP,COU,CRC,CUP,CVE,CZK,DKK,DOP,DZD,EGP,ERN,ETB,EUR,FJD,FKP,GBP,GEL,GHS,GIP,GMD,
            GTQ,GYD,HKD,HNL,HTG,HUF,IDR,ILS,INR,IRR,JMD,KES,KGS,KHR,KPW,KYD,KZT,LAK,LBP,LKR,LRD,LSL,MAD,MDL,
            MGA,MKD,MMK,MNT,MOP,MRU,MUR,MVR,MWK,MXN,MXV,MYR,MZN,NAD,NGN,NIO,NOK,NPR,NZD,PAB,PEN,PGK,PHP,PKR,
            PLN,QAR,RON,RSD,RUB,SAR,SBD,SCR,SDG,SEK,SGD,SHP,SLE,SOS,SRD,SSP,STN,SVC,SYP,SZL,THB,TJS,TMT,TOP,
            TRY,TTD,TWD,TZS,UAH,USD,USN,UYU,UZS,VED,VES,WST,XAD,XCD,XCG,YER,ZAR,ZMW,ZWG}') THEN 2
    END;
END;
$$;
COMMENT ON FUNCTION currency_decimals(text) IS
$$Returns the number of decimals of a currency: 0 for JPY, 2 for EUR, 3 for KWD.

The result is NULL for an unknown code, and for one without decimals of its own, such as a metal.
Arguments:
- currency: The currency, as a code of ISO 4217.
Errors: None.
Example:
-- As Ada:
SELECT currency_decimals('KWD');$$;

CREATE OR REPLACE FUNCTION valid_currency(currency text) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN CASE WHEN currency IS NOT NULL THEN @schema@.currency_decimals(currency) IS NOT NULL END;
END;
$$;
COMMENT ON FUNCTION valid_currency(text) IS
$$Checks whether a text is the code of a currency, in capitals.

NULL gives NULL.
Arguments:
- currency: The currency, as a code of ISO 4217.
Errors: None.
Example:
-- As Ada:
SELECT valid_currency('EUR');$$;

CREATE OR REPLACE FUNCTION fits_currency(amount numeric, currency text) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN CASE WHEN num_nulls(amount, currency) = 0
                THEN amount <> 'NaN'
                     AND coalesce(amount = pg_catalog.round(amount, @schema@.currency_decimals(currency)), false) END;
END;
$$;
COMMENT ON FUNCTION fits_currency(numeric, text) IS
$$Checks whether an amount has no more decimals than its currency.

The result is false for an unknown currency and for NaN, and NULL if an argument is NULL.
Arguments:
- amount: The amount.
- currency: The currency, as a code of ISO 4217.
Errors: None.
Example:
-- As Ada:
SELECT fits_currency(10.50, 'EUR') AS eur, fits_currency(10.50, 'JPY') AS jpy;$$;

CREATE OR REPLACE FUNCTION round_half_even(amount numeric, decimals int, divisor numeric DEFAULT 1)
RETURNS numeric
LANGUAGE sql IMMUTABLE PARALLEL SAFE STRICT SET search_path = pg_catalog, pg_temp AS $$
    -- In whole units of the last decimal; div() and what it leaves are exact, a division is not.
    SELECT sign(amount) * sign(divisor) * ('1e-' || decimals)::numeric
           * (whole + CASE WHEN 2 * (units - whole * abs(divisor)) > abs(divisor)
                             OR (2 * (units - whole * abs(divisor)) = abs(divisor) AND mod(whole, 2) = 1) THEN 1 ELSE 0 END)
    FROM (SELECT units, div(units, abs(divisor)) AS whole
          FROM (SELECT abs(amount) * ('1e' || decimals)::numeric AS units) AS u) AS w;
$$;
COMMENT ON FUNCTION round_half_even(numeric, int, numeric) IS
$$Divides an amount and rounds the result exactly, with halves going to the even digit.

Many such roundings do not add up to a loss.
Arguments:
- amount: The amount.
- decimals: The number of decimals to keep, 0 or more.
- divisor: The number by which the amount is divided first.
Errors:
- 22012: The divisor is 0.
- 22P02: `decimals` is negative.
Example:
-- As Ada:
SELECT round_half_even(0.125, 2);$$;

GRANT EXECUTE
    ON FUNCTION currency_decimals(text), valid_currency(text), fits_currency(numeric, text),
    round_half_even(numeric, int, numeric) TO anon, authenticated, service_role;
