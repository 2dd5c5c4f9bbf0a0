# A database with community_core and sample data, PostgREST at http://127.0.0.1:3000 and the example application at
# http://127.0.0.1:8123. Start it:  docker compose -f examples/container/compose.yaml up --build
# Change the passwords and the secret before anything but a trial.
services:
  database:
    build: { context: ../.., dockerfile: examples/container/Dockerfile, target: database }
    environment:
      # The image of PostgreSQL 18 has another default, and would refuse the volume below.
      PGDATA: /var/lib/postgresql/data
      POSTGRES_PASSWORD: change-me
      POSTGRES_DB: community
      API_PASSWORD: change-me-too
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "postgres", "-d", "community"]
      interval: 2s
      retries: 60
    volumes: ["data:/var/lib/postgresql/data"]

  api:
    image: postgrest/postgrest:v12.2.8
    depends_on: { database: { condition: service_healthy } }
    environment:
      PGRST_DB_URI: postgres://authenticator:change-me-too@database/community
      PGRST_DB_SCHEMAS: founders, forum, spaces, tenancy, linkup
      PGRST_DB_ANON_ROLE: anon
      PGRST_JWT_SECRET: change-this-secret-of-at-least-32-characters

  # Only the proxy is published, so that each request carries its client's address.
  proxy:
    image: nginx:stable-alpine
    depends_on: [api]
    ports: ["127.0.0.1:3000:3000"]
    volumes: ["./proxy.conf:/etc/nginx/conf.d/default.conf:ro"]

  app:
    build: { context: ../.., dockerfile: examples/container/Dockerfile, target: app }
    depends_on: { database: { condition: service_healthy } }
    ports: ["127.0.0.1:8123:8123"]
    command: ["host=database user=postgres password=change-me dbname=community", "0.0.0.0:8123"]

volumes:
  data:
