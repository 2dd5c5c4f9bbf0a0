# shellcheck shell=bash disable=SC2154
# Sourced by the benches after cluster.sh: counts a backend's instructions with callgrind, where the clock is too noisy.
# valgrind hides the processor's SHA instructions, so a count overstates hashing. It leaves out the kernel's work.

# Restarts the cluster under callgrind. `restart_cluster` ends the counting.
start_counting() {
    scripts/setup-packages "counting instructions" valgrind >&2
    # Each call of pg_conf_load_time() writes the backend's count since the last call to a file.
    # A backend inherits the postmaster's count, so it starts again from zero in PostgresMain.
    restart_cluster valgrind --quiet --tool=callgrind --compress-strings=no --dump-before=pg_conf_load_time --zero-before=PostgresMain \
        --callgrind-out-file="$cluster/callgrind.%p"
}

# instructions_each FILE RUNS [PROTOCOL [UNCOUNTED [CLIENTS]]]
# Prints the instructions of one run of a script for pgbench, in thousands. The first runs (10) fill the caches and do not count.
# The script's last statement needs its semicolon. The profile stays in $cluster/profile, for callgrind_annotate.
instructions_each() {
    local runs=$2 uncounted=${4:-10} mark='SELECT pg_catalog.pg_conf_load_time();'
    printf '%s\n' "\\if :counted_runs = 0" "$mark" '\endif' "$(cat "$1")" '\set counted_runs :counted_runs + 1' \
        "\\if :counted_runs = $runs" "$mark" '\endif' >"$cluster/counted.sql"
    rm -f "$cluster"/callgrind.*
    "$bin/pgbench" -n -c "${5:-1}" -M "${3:-prepared}" -D turn=0 -D "counted_runs=$((-uncounted))" -t $((uncounted + runs)) --random-seed=1 \
        -f "$cluster/counted.sql" >"$cluster/counted.log" 2>&1 || { cat "$cluster/counted.log" >&2; return 1; }
    local profiles=("$cluster"/callgrind.*.2)
    awk -v runs=$((runs * ${5:-1})) '$1 == "totals:" { sum += $2 } END { print sum / runs / 1000 }' "${profiles[@]}"
    mv "${profiles[0]}" "$cluster/profile"
}

# connection_instructions DATABASE STATEMENTS
# Prints the instructions of a whole connection that sends the statements, in thousands. The profile stays in $cluster/profile.
connection_instructions() {
    local profile
    rm -f "$cluster"/callgrind.*
    "$bin/psql" -Xq -o /dev/null -d "$1" -c "$2" || return 1

    # The backend writes its profile when it exits, which is after psql. So does that of pg_isready, but it runs no statement.
    for _ in $(seq 600); do
        if profile=$(grep -ls 'fn=PortalRun$' "$cluster"/callgrind.*) && grep -q '^totals:' "$profile"; then
            mv "$profile" "$cluster/profile"
            awk '$1 == "totals:" { print $2 / 1000 }' "$cluster/profile"
            return
        fi
        sleep 0.1
    done
    echo 'callgrind wrote no profile of the connection within a minute' >&2
    return 1
}
