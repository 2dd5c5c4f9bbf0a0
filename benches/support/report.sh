# Sourced by the benches: how a measured row is printed, once for people and once for machines.
#
#   RESULT|bench|work|against|unit|ours|other|ratio|must|spread|reached
#
# ours, other: in that unit, the medians of the rounds. ratio: ours / other. must: what the ratio is to reach, as
# "<= 1.15"; it is empty where a row is only measured. spread: the lowest and the highest ratio of a round, as
# "0.93..1.07"; empty for a single round. reached: yes or no.
# A work that is not held against another, but against a number, has that number as its other.

# The median of the numbers on standard input.
median() {
    sort -g | awk '{ v[NR] = $1 } END { if (NR) print (NR % 2) ? v[(NR + 1) / 2] : (v[NR / 2] + v[NR / 2 + 1]) / 2 }'
}

# Begins the table, after the settings of the running server and of PGOPTIONS that differ from PostgreSQL's defaults.
report_heading() {
    "$bin/psql" -XAt -d "${PGDATABASE:-postgres}" -c "
        SELECT 'SETTINGS|' || coalesce(string_agg(name || ' = ' || current_setting(name), ', ' ORDER BY name), 'none')
        FROM pg_settings
        WHERE source IN ('command line', 'client', 'database', 'user') AND setting IS DISTINCT FROM boot_val
          AND name !~ '^(application_name|client_|listen_addresses|unix_socket_)'"
    printf '%-52s %-24s %11s %11s %9s  %-9s %-16s %s\n' work against ours other ratio must spread reached
}

# report_row BENCH WORK AGAINST UNIT OURS OTHER SPREAD [MUST]
# Gives 1 where the row is missed.
report_row() {
    awk -v bench="$1" -v work="$2" -v against="$3" -v unit="$4" -v ours="$5" -v other="$6" \
        -v spread="$7" -v must="${8:-}" '
    function shown(number) { return sprintf(number >= 1000 ? "%.0f" : "%.4g", number) }
    BEGIN {
        if (ours == "" || other + 0 <= 0) { ours = other = ratio = "none"; must = must == "" ? "a figure" : must }
        else { ratio = shown(ours / other); ours = shown(ours); other = shown(other) }
        split(must, wanted, " ")
        reached = must == "" || (wanted[1] == "<=" && ratio + 0 <= wanted[2] + 0) || (wanted[1] == ">=" && ratio + 0 >= wanted[2] + 0)
        reached = reached && ratio != "none"
        said = must == "" ? "" : reached ? "yes" : "no"
        printf "%-52s %-24s %11s %11s %9s  %-9s %-16s %s\n",
            work " (" unit ")", against, ours, other, ratio, must, spread, reached ? said : "NO"
        printf "RESULT|%s|%s|%s|%s|%s|%s|%s|%s|%s|%s\n",
            bench, work, against, unit, ours, other, ratio, must, spread, said
        exit !reached }'
}

# The lowest and the highest ratio of a round; nothing where there is only one round of either.
# Each file has one number a round, in the same order.
spread() {
    paste "$1" "$2" | awk 'NF == 2 && $2 > 0 { print $1 / $2 }' | sort -g |
        awk '{ v[NR] = $1 } END { if (NR > 1) printf "%.3g..%.3g", v[1], v[NR] }'
}

# report_rounds BENCH WORK AGAINST UNIT OURS_FILE OTHER_FILE [MUST]
# The ratio is ours / other: "<=" wants it small, ">=" large.
report_rounds() {
    report_row "$1" "$2" "$3" "$4" "$(median <"$5")" "$(median <"$6")" "$(spread "$5" "$6")" "${7:-}"
}

# report_limit BENCH WORK UNIT OURS LIMIT
report_limit() {
    report_row "$1" "$2" 'the limit' "$3" "$4" "$5" '' '<= 1'
}

# steady_throughput CLIENTS FILE [PROTOCOL [WARM_UP]]
# Prints the transactions a second of a script for pgbench. The first WARM_UP seconds (2) do not count: each connection loads a
# library or compiles a function in them.
steady_throughput() {
    local warm_up=${4:-2}
    "$bin/pgbench" -n -M "${3:-prepared}" -c "$1" -j 2 -T $((${SECONDS_EACH:-3} + warm_up)) -P 1 -f "$2" 2>&1 |
        awk -v warm_up="$warm_up" '/^progress/ && $2 >= warm_up + 1 { sum += $4; seconds++ } END { print sum / seconds }'
}
