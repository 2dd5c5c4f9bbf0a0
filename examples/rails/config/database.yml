default: &default
  adapter: postgresql
  username: forum
  template: community_template

development:
  <<: *default
  database: forum

test:
  <<: *default
  database: forum_test
