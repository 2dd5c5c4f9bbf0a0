# shellcheck shell=bash disable=SC2154
# Sourced by the benches that compare audit tools. Each side has a database of its name. The bench defines `sql` and `tables`.

python3 -c 'import ensurepip' 2>/dev/null || scripts/setup-packages "the comparison with other audit tools" python3-venv >&2
python=$PWD/target/benches/python
[ -x "$python/bin/python" ] || python3 -m venv "$python"
"$python/bin/pip" install --quiet --disable-pip-version-check --requirement benches/peers/requirements.txt >&2

# install_audit SIDE
install_audit() {
    case $1 in
        ours)
            sql -d ours -o /dev/null -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core' \
                -c "SELECT community_core.audit_tables(schema => 'public')"
            ;;
        pghistory) "$python/bin/python" benches/peers/install_pghistory.py "$1" row "${tables[@]}" ;;
        pghistory_statement) "$python/bin/python" benches/peers/install_pghistory.py "$1" statement "${tables[@]}" ;;
        postgresql_audit) "$python/bin/python" benches/peers/install_postgresql_audit.py "$1" "${tables[@]}" ;;
    esac
}

# identify SIDE: prints the pgbench lines that give a transaction one of 1,000 users and a new request id.
identify() {
    local user='md5(:user::text)::uuid' request='gen_random_uuid()'
    printf '%s\n' '\set user random(1, 1000)'
    case $1 in
        ours)
            echo "SELECT set_config('request.jwt.claims', '{\"sub\": \"' || $user || '\"}', true),
                         set_config('community_core.audit_context', $request::text, true);"
            ;;
        pghistory*)
            # pghistory.context() sets these before every write. Once per transaction is enough for its triggers.
            echo "SELECT set_config('pghistory.context_metadata', '{\"user\": \"' || $user || '\"}', true),
                         set_config('pghistory.context_id', $request::text, true);"
            ;;
        postgresql_audit)
            # Its VersioningManager inserts this row before each flush of a SQLAlchemy session.
            echo "INSERT INTO transaction (native_transaction_id, issued_at, actor_id, request_id)
                  VALUES (pg_current_xact_id(), now() AT TIME ZONE 'UTC', $user, $request)
                  ON CONFLICT ON CONSTRAINT transaction_unique_native_tx_id DO NOTHING;"
            ;;
    esac
}

# transaction SIDE STATEMENT: prints a pipeline for pgbench, which is one transaction and one round trip.
transaction() { printf '%s\n' '\startpipeline' "$(identify "$1")" "$2;" '\endpipeline'; }
