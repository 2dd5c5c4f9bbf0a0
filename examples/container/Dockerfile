# PostgreSQL with community_core, and the example application.
# Build from the top of the repository:  docker build -f examples/container/Dockerfile --target database .
#
# Tested by scripts/test-container: the RUN steps and create.sh, in a fresh Debian 12 with PostgreSQL 15.
# Not tested: the base images, compose.yaml, and PostgREST and nginx in front of it.
ARG PG_MAJOR=17

FROM postgres:${PG_MAJOR}-bookworm AS build
ARG PG_MAJOR
COPY --from=rust:1.95-bookworm /usr/local/cargo /usr/local/cargo
COPY --from=rust:1.95-bookworm /usr/local/rustup /usr/local/rustup
ENV CARGO_HOME=/usr/local/cargo RUSTUP_HOME=/usr/local/rustup PATH=/usr/local/cargo/bin:$PATH
RUN apt-get update && apt-get install -y --no-install-recommends \
    build-essential ca-certificates clang git libclang-dev pkg-config postgresql-server-dev-${PG_MAJOR} python3 sudo
COPY . /community_core
WORKDIR /community_core
RUN PG_CONFIG=/usr/lib/postgresql/${PG_MAJOR}/bin/pg_config scripts/setup ${PG_MAJOR}
RUN SOURCE_DATE_EPOCH=0 scripts/package ${PG_MAJOR} /package
RUN cargo build --release --locked --manifest-path examples/app/Cargo.toml --target-dir /application

FROM postgres:${PG_MAJOR}-bookworm AS database
COPY --from=build /package/ /package/
RUN dpkg -i /package/*.deb && rm -r /package
# The official image runs these files once, when it creates the database.
COPY examples/container/create.sh examples/seed.sql /docker-entrypoint-initdb.d/
RUN mv /docker-entrypoint-initdb.d/seed.sql /usr/share/postgresql/community_seed.sql

FROM debian:bookworm-slim AS app
COPY --from=build /application/release/community-app /usr/local/bin/
USER nobody
ENTRYPOINT ["community-app"]
