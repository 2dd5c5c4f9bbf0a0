# shellcheck shell=bash
# Sourced by the scripts that find or install PostgreSQL and the build tools.

die() {
    printf 'setup: %s\n' "$*" >&2
    exit 1
}

has_program() { command -v "$1" >/dev/null; }

has_apt() { has_program apt-get && has_program dpkg-query; }

as_root() {
    if [ "$(id -u)" = 0 ]; then
        "$@"
    else
        has_program sudo || die "sudo is missing; run as root once, or install sudo"
        sudo "$@"
    fi
}

# Checks apt's current lists for a major version. They are empty in a new container, until `apt-get update`.
apt_offers_postgres() {
    has_apt && [[ $(LC_ALL=C apt-cache policy "postgresql-server-dev-$1" 2>/dev/null) =~ Candidate:\ [0-9] ]]
}

# These take the path of a pg_config.
has_headers() { [ -x "$1" ] && [ -e "$("$1" --includedir-server 2>/dev/null)/postgres.h" ]; }
has_server() { [ -x "$1" ] && [ -x "$("$1" --bindir 2>/dev/null)/postgres" ]; }
major_of() { "$1" --version | sed -E 's/^PostgreSQL ([0-9]+).*/\1/'; }

# These print the folder of a major version: that of Debian's packages, and that which scripts/setup fills otherwise.
debian_prefix() { echo "/usr/lib/postgresql/$1"; }
own_prefix() { echo "/usr/local/lib/postgresql-$1"; }
