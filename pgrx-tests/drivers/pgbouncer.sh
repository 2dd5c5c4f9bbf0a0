# shellcheck shell=bash disable=SC2154
# Sourced after scripts/cluster.sh, which sets the variables. PgBouncer runs in transaction mode, with one server
# connection and no reset, so a setting that outlives a transaction reaches the next client.
#   start_pgbouncer ROLE        listens on a socket in the cluster's directory, and exports its port as PGBOUNCER_PORT
#   stop_pgbouncer

start_pgbouncer() {
    scripts/setup-packages "the tests of the packages" pgbouncer
    # The port only names the socket file, in a directory that no other server uses.
    export PGBOUNCER_PORT=16432
    cat >"$cluster/pgbouncer.ini" <<INI
[pgbouncer]
pool_mode = transaction
default_pool_size = 1
listen_addr =
listen_port = $PGBOUNCER_PORT
unix_socket_dir = $cluster
auth_type = any
ignore_startup_parameters = options
[databases]
* = host=$cluster user=$1
INI
    PATH=$PATH:/usr/sbin "${server_user[@]}" pgbouncer "$cluster/pgbouncer.ini" >"$cluster/pgbouncer.log" 2>&1 &
    pgbouncer_pid=$!
    until [ -S "$cluster/.s.PGSQL.$PGBOUNCER_PORT" ]; do
        kill -0 "$pgbouncer_pid" 2>/dev/null || { cat "$cluster/pgbouncer.log" >&2; return 1; }
        sleep 0.1
    done
}

stop_pgbouncer() {
    [ -z "${pgbouncer_pid:-}" ] || kill "$pgbouncer_pid" 2>/dev/null || true
}
