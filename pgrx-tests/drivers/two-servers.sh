# shellcheck shell=bash disable=SC2034,SC2154
# Sourced after scripts/cluster.sh, with $bin set. Runs the layout of docs/scaling.md: the throwaway servers 0 and 1 behind
# PgBouncer, which listens on a socket in $work. The role app owns both databases.
#   start_servers [SETTING ...]        stop_servers
#   sql SERVER [OPTION ...]            runs standard input on that server, as a superuser
#   through_alias TENANT               runs standard input on the server that has the tenant
#   add_alias TENANT                   routes a tenant to server 0
#   create_tenant TENANT LIKES         runs pgrx-tests/drivers/tenant.sql on server 0, and adds the alias
#   start_writers TENANT               clients insert likes, and append each acknowledged id to $work/acknowledged
#   stop_writers                       fails if a client has received an error
#   move TENANT [FROM TO]              moves it, by default from server 0 to server 1

# stop_servers must not remove a directory or end a process whose name was inherited from the environment.
work='' bouncer_pid=''
clusters=() servers=() writers=()
address() { echo "host=${clusters[$1]} dbname=postgres"; }
quiet_psql() { PGOPTIONS='' "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }
sql() { quiet_psql "${@:2}" "$(address "$1") options=-cclient_min_messages=warning"; }
through_alias() { quiet_psql -h "$work" -p 6432 "$1"; }
move() { scripts/move-tenant "$1" "$(address "${2:-0}")" "$(address "${3:-1}")" "$console" "$work/aliases.ini"; }

start_servers() {
    local number
    PATH=$bin:$PATH:/usr/sbin
    command -v pgbouncer >/dev/null || { echo "install pgbouncer" >&2; return 1; }
    work=$(mktemp -d)
    # As root, PgBouncer runs under the servers' account, and creates its socket here.
    [ "$(id -u)" != 0 ] || chown "$(server_account)" "$work"
    for number in 0 1; do
        start_cluster "$bin" wal_level=logical max_replication_slots=100 wal_retrieve_retry_interval=100 "$@"
        clusters+=("$cluster") servers+=("$server_pid")
        sql $number <<<"CREATE ROLE app; ALTER DATABASE postgres OWNER TO app;
                        SET community_core.modules = 'none'; CREATE EXTENSION community_core"
    done

    touch "$work/aliases.ini"
    echo '"postgres" ""' >"$work/users.txt"
    cat >"$work/pgbouncer.ini" <<INI
[databases]
%include $work/aliases.ini
[pgbouncer]
unix_socket_dir = $work
listen_port = 6432
auth_type = trust
auth_file = $work/users.txt
admin_users = postgres
pool_mode = transaction
server_reset_query = CLOSE ALL; SET SESSION AUTHORIZATION DEFAULT; RESET ROLE; RESET ALL; DEALLOCATE ALL; UNLISTEN *; SELECT pg_catalog.pg_advisory_unlock_all(); DISCARD TEMP; DISCARD SEQUENCES
server_reset_query_always = 1
INI
    chmod a+r "$work"/*
    "${server_user[@]}" pgbouncer -q "$work/pgbouncer.ini" &
    bouncer_pid=$!
    console="host=$work port=6432 dbname=pgbouncer"
    until quiet_psql -c 'SHOW VERSION' "$console" >/dev/null 2>&1; do kill -0 $bouncer_pid; sleep 0.1; done
}

stop_servers() {
    if [ -n "$bouncer_pid" ] && kill "$bouncer_pid"; then wait "$bouncer_pid" || true; fi
    # stop_cluster also removes the copy of PostgreSQL, which the other server needs until it has stopped.
    for server_pid in "${servers[@]}" ''; do stop_server; done
    rm -rf "$work"
    for cluster in "${clusters[@]}" ''; do stop_cluster; done
}

add_alias() {
    echo "$1 = $(address 0)" >>"$work/aliases.ini"
    quiet_psql -c RELOAD "$console"
}

create_tenant() {
    sql 0 -o /dev/null -v "schema=$1" -v "likes=$2" -c 'SET ROLE app' -f pgrx-tests/drivers/tenant.sql
    add_alias "$1"
}

# Prints a request that adds a like as an app role, and returns its id after the commit.
like() {
    echo "SET LOCAL ROLE authenticated \\; INSERT INTO $1.likes (post_id) VALUES ($((1 + RANDOM % 20))) RETURNING id;"
}

start_writers() {
    : >"$work/acknowledged"
    touch "$work/writing"
    for _ in 1 2; do
        while [ -e "$work/writing" ]; do like "$1"; sleep 0.05; done | through_alias "$1" >>"$work/acknowledged" &
        writers+=($!)
    done
    until [ -s "$work/acknowledged" ]; do kill -0 "${writers[0]}"; sleep 0.1; done
}

stop_writers() {
    local writer
    rm "$work/writing"
    for writer in "${writers[@]}"; do wait "$writer"; done
    writers=()
}
