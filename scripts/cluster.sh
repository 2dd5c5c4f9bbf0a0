# Sourced by scripts that need a throwaway cluster: it listens on a Unix socket in its own directory
# and nowhere else, and is stopped by the pid that was started.
#   start_cluster BIN_DIRECTORY [SETTING ...]     sets $cluster, the directory; connect with PGHOST
#   restart_cluster [PROGRAM ...]                 starts the server again, under a program such as valgrind
#   private_postgres PG_MAJOR [--debug]           copies PostgreSQL, builds the extension into the copy, and sets $config
#                                                 and $bin; so the server of this machine never gets a test's library.
#                                                 COMMUNITY_CORE_INSTALLED names the pg_config of such a copy to use instead
#   require_quiet_status OWNER DATABASE           runs maintain(), and fails if status() then has a row that is not ok
#   stop_cluster                                  stops the server and removes the cluster and the copies; exits after a crash
# As root the server runs as user postgres, or as nobody if there is no such user, because Postgres refuses root.

copies=()

server_account() { id -un postgres 2>/dev/null || echo nobody; }

private_postgres() {
    if [ -n "${COMMUNITY_CORE_INSTALLED:-}" ]; then
        config=$COMMUNITY_CORE_INSTALLED
        bin=$(dirname "$config")
        return
    fi
    local copy
    copy=$(mktemp -d "${TMPDIR:-/tmp}/community_core.XXXXXX")
    copies+=("$copy")
    chmod 755 "$copy"
    config=$(scripts/copy-postgres "$(scripts/pg-config "$1")" "$copy")
    bin=$(dirname "$config")
    echo "building the extension for PostgreSQL $1 (a few minutes the first time)" >&2
    scripts/install "$config" "${@:2}" >&2
}

start_cluster() {
    local bin=$1
    shift
    cluster=$(mktemp -d "${TMPDIR:-/tmp}/community_core.XXXXXX")
    chmod 755 "$cluster"
    server_user=()
    if [ "$(id -u)" = 0 ]; then
        local account
        account=$(server_account)
        chown "$account" "$cluster"
        server_user=(setpriv --reuid "$account" --regid "$(id -g "$account")" --clear-groups --)
    fi
    "${server_user[@]}" "$bin/initdb" -D "$cluster/data" -U postgres --auth trust \
        --encoding UTF8 --locale C --no-sync >"$cluster/log" 2>&1 ||
        { cat "$cluster/log" >&2; return 1; }
    server_command=("$bin/postgres" -D "$cluster/data" -c "unix_socket_directories=$cluster" -c listen_addresses=)
    local setting
    for setting in "$@"; do server_command+=(-c "$setting"); done
    export PGHOST=$cluster PGUSER=postgres
    unset PGPORT PGDATABASE PGSERVICE
    start_server
}

restart_cluster() {
    stop_server
    start_server "$@"
}

start_server() {
    # Started from its own directory: the user may not be able to read the one we are in.
    (cd "$cluster" && exec "${server_user[@]}" "$@" "${server_command[@]}") >>"$cluster/log" 2>&1 &
    server_pid=$!
    local try
    for try in $(seq 600); do
        "$(dirname "${server_command[0]}")/pg_isready" -q && return 0
        kill -0 "$server_pid" 2>/dev/null || break
        sleep 0.1
    done
    cat "$cluster/log" >&2
    return 1
}

stop_server() {
    if [ -n "${server_pid:-}" ] && kill -INT "$server_pid" 2>/dev/null; then
        wait "$server_pid" 2>/dev/null || true
    fi
}

stop_cluster() {
    stop_server
    local crash=
    [ -z "${cluster:-}" ] || crash=$(grep -as -B 20 -A 2 ') was terminated by signal' "$cluster/log") || true
    rm -rf ${cluster:+"$cluster"} "${copies[@]}"
    [ -z "$crash" ] || { printf 'the server crashed:\n%s\n' "$crash" >&2; exit 1; }
}

require_quiet_status() {
    local complaints
    complaints=$("$bin/psql" -qXAt -v ON_ERROR_STOP=1 -U "$1" -d "$2" -c 'CALL community_core.maintain()' \
        -c "SELECT check_name, object, detail, hint FROM community_core.status() WHERE level <> 'ok'")
    [ -z "$complaints" ] || { echo "status() is not quiet: $complaints" >&2; return 1; }
}
