default: &default
  adapter: postgresql
  username: forum
  template: community_template
  variables:
    community_core.side_schema: engines

development:
  <<: *default
  database: forum

test:
  <<: *default
  database: forum_test
