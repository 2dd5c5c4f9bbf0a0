# PostgreSQL for development, with the extension in template1 and no modules. development.sql has the roles.
# Start it:  docker compose -f examples/container/development.yaml up --build
# Connect:   postgresql://app_owner:development@127.0.0.1:5432/app
name: community-core-development
services:
  database:
    build: { context: ../.., dockerfile: examples/container/Dockerfile, target: server }
    environment:
      # The image of PostgreSQL 18 has another default, and would refuse the volume below.
      PGDATA: /var/lib/postgresql/data
      POSTGRES_PASSWORD: development
    ports: ["127.0.0.1:5432:5432"]
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "app_owner", "-d", "app"]
      interval: 2s
      retries: 60
    volumes:
      - ./development.sql:/docker-entrypoint-initdb.d/development.sql:ro
      - data:/var/lib/postgresql/data

volumes:
  data:
