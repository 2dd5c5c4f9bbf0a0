# Sourced after cluster.sh and report.sh by the benches that measure one request at a time.

# From now on server and client share a core, as far as the machine can say so: where the kernel puts the two of a
# request that takes microseconds decides more about its time than what it does.
share_a_core() {
    command -v taskset >/dev/null || return 0
    local core
    core=$(taskset -cp $$ | sed 's/.*: *//; s/[-,].*//')
    taskset -acp "$core" "$server_pid" >/dev/null
    taskset -cp "$core" $$ >/dev/null
}

# request_time FILE ROLE REQUESTS [PROTOCOL]
# The median of the requests of $cluster/FILE.sql in microseconds, without the first ten, which warm up the connection.
request_time() {
    (cd "$cluster" && rm -f request.* &&
        PGOPTIONS="$PGOPTIONS -c role=$2" "$bin/pgbench" -n -c 1 -t $(($3 + 10)) -M "${4:-prepared}" \
            -D turn="$RANDOM" -l --log-prefix=request -f "$1.sql" >/dev/null &&
        awk '$2 >= 10 && $3 > 0 { print $3 }' request.* | sort -n |
        awk '{ v[NR] = $1 } END { print v[int((NR + 1) / 2)] }')
}

# member_request MEMBERS STATEMENT [ROLE]
# Prints a script for pgbench: one of so many members sends a request, as PostgREST does on a connection that it holds.
# :n is the number of the member.
member_request() {
    local role=", set_config('role', '${3:-}', false)"
    echo "\\set n random(1, $1)"
    echo "SELECT set_config('request.jwt.claims', json_build_object('sub', '00000000-0000-4000-8000-' || lpad(:n::text, 12, '0')," \
        "'role', 'authenticated')::text, false)${3:+$role};"
    echo "$2;"
}

# report_request BENCH WORK FILE REQUESTS MICROSECONDS
# Compares the median of $samples rounds with a limit.
report_request() {
    local time
    time=$(for _ in $(seq "$samples"); do request_time "$3" authenticated "$4"; done | median)
    report_limit "$1" "$2" us "$time" "$5"
}

# compare_requests BENCH WORK AGAINST OURS_FILE OTHER_FILE REQUESTS [MUST]
# Mixes both requests at random on one connection, so that a machine whose speed changes is as fast for one as for the other.
# Each round has about REQUESTS requests. A script can count them in :turn.
compare_requests() {
    local side round rounds=${SAMPLES:-10} files=("$cluster/$4.times" "$cluster/$5.times")
    rm -f "$cluster"/request.*
    PGOPTIONS="$PGOPTIONS -c role=authenticated" "$bin/pgbench" -n -t $(($6 * rounds)) -M prepared -D turn=0 \
        -l --log-prefix="$cluster/request" -f "$cluster/$4.sql" -f "$cluster/$5.sql" >/dev/null || exit 2
    for side in 0 1; do
        awk -v side=$side '$4 == side { print $3 }' "$cluster"/request.* >"$cluster/side"
        for round in $(seq "$rounds"); do split -n "l/$round/$rounds" "$cluster/side" | median; done >"${files[side]}"
    done
    report_rounds "$1" "$2" "$3" us "${files[@]}" "${@:7}"
}

# request_instructions FILE ROLE REQUESTS [PROTOCOL]
# The instructions of one request of $cluster/FILE.sql, in thousands. Needs start_counting of instructions.sh.
request_instructions() {
    PGOPTIONS="$PGOPTIONS -c role=$2" instructions_each "$cluster/$1.sql" "$3" "${4:-prepared}"
}

# compare_instructions BENCH WORK AGAINST OURS_FILE OTHER_FILE REQUESTS MUST
compare_instructions() {
    report_row "$1" "$2" "$3" 'k instructions' "$(request_instructions "$4" authenticated "$6")" \
        "$(request_instructions "$5" authenticated "$6")" '' "$7"
}
