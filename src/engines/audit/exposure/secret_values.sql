-- Lists the audited columns whose values look like secrets in the newest 20 entries of each hash
-- chain. A default log has no index by table, so the entries are found through their seals.
-- The patterns match text, because TypeORM stores JSON in text columns. A JSON key such as
-- "password" counts only with a nonempty string, because applications also store unused settings.
SELECT DISTINCT ARRAY[l.table_schema, l.table_name, field.key]::text[], shape.kind
FROM <head> head,
     LATERAL (SELECT entry FROM <seal> WHERE chain = head.chain AND sequence > head.size - 20 OFFSET 0) seal,
     LATERAL (SELECT * FROM ONLY <log> l WHERE <key> = seal.entry OFFSET 0) l,
     LATERAL (VALUES (l.new_data), (l.old_data)) side (image),
     jsonb_each_text(CASE WHEN pg_column_size(side.image) > 8000 THEN NULL WHEN jsonb_typeof(side.image) = 'object' THEN side.image END) field,
     LATERAL (SELECT CASE
         WHEN octet_length(field.value) < 12 THEN NULL
         WHEN left(field.value, 1) IN ('{', '[') THEN CASE
             WHEN field.value ~* '(password|secret|token|api_?key|private_?key)"(: ?|, ?"value": ?)"[^"]' THEN 'a secret in JSON' END
         WHEN field.value ~ '^([$](2[aby]|argon2(id|i|d)|scrypt)|pbkdf2_sha[0-9]+|argon2)[$]' THEN 'a password hash'
         WHEN field.value ~ '^-----BEGIN [A-Z ]*PRIVATE KEY' THEN 'a private key'
         WHEN field.value ~ '^eyJ[A-Za-z0-9_-]+[.]eyJ' THEN 'a JWT'
     END OFFSET 0) shape (kind)
WHERE shape.kind IS NOT NULL AND (l.table_schema, l.table_name) IS NOT NULL
