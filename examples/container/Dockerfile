# Build from the top of the repository:  docker build -f examples/container/Dockerfile --target server .
#   server       the official image with the extension's files, and no data
#   extension    the extension's files alone, as CloudNativePG mounts them; needs PG_MAJOR=18
#   package      the Debian package alone, for --output
#   database     the demo: all modules and sample people
#   app          the example application
#
# Tested by pgrx-tests/drivers/test-container: the RUN steps, create.sh and README's quick start, in a fresh Debian 12 with PostgreSQL 15.
# Not tested: the base images, compose.yaml, and PostgREST and nginx in front of it.
ARG PG_MAJOR=17
# The Debian release of the targets server and database: bookworm (12) or trixie (13). It must match the image that
# created the data directory, or PostgreSQL reports a collation mismatch. Existing volumes rely on this default.
ARG DEBIAN_RELEASE=bookworm

# A library that is built with the older glibc runs on both releases.
FROM postgres:${PG_MAJOR}-bookworm AS build
ARG PG_MAJOR
COPY --from=rust:1.100-bookworm /usr/local/cargo /usr/local/cargo
COPY --from=rust:1.100-bookworm /usr/local/rustup /usr/local/rustup
ENV CARGO_HOME=/usr/local/cargo RUSTUP_HOME=/usr/local/rustup PATH=/usr/local/cargo/bin:$PATH
RUN apt-get update && apt-get install -y --no-install-recommends \
    build-essential ca-certificates clang libclang-dev libicu-dev pkg-config postgresql-server-dev-${PG_MAJOR} python3
COPY . /community_core
WORKDIR /community_core
RUN PG_CONFIG=/usr/lib/postgresql/${PG_MAJOR}/bin/pg_config scripts/setup ${PG_MAJOR} --build
RUN SOURCE_DATE_EPOCH=0 scripts/package ${PG_MAJOR} /package
RUN dpkg-deb -x /package/*.deb /unpacked && scripts/image-files /unpacked /image

FROM build AS build-app
RUN cargo build --release --locked --manifest-path examples/app/Cargo.toml --target-dir /application

FROM scratch AS package
COPY --from=build /package/ /

FROM scratch AS extension
COPY --from=build /image/ /

FROM postgres:${PG_MAJOR}-${DEBIAN_RELEASE} AS server
COPY --from=build /package/ /package/
# The build may have got the headers of a newer minor version than this image has. apt then updates the server too.
RUN apt-get update && apt-get install -y --no-install-recommends /package/*.deb && rm -r /package /var/lib/apt/lists/*

FROM server AS database
# The official image runs these files once, when it creates the database.
COPY examples/container/create.sh examples/seed.sql /docker-entrypoint-initdb.d/
RUN mv /docker-entrypoint-initdb.d/seed.sql /usr/share/postgresql/community_seed.sql

FROM debian:bookworm-slim AS app
COPY --from=build-app /application/release/community-app /usr/local/bin/
USER nobody
ENTRYPOINT ["community-app"]
