require "rails"
require "active_record/railtie"
require "active_job/railtie"
require "action_controller/railtie"
require "rails/test_unit/railtie"

module Forum
  class Application < Rails::Application
    config.load_defaults 6.1
    config.eager_load = false
    config.hosts.clear if Rails.env.test?
    config.action_controller.allow_forgery_protection = !Rails.env.test?

    config.active_record.schema_format = :sql
    ActiveRecord::Tasks::DatabaseTasks.structure_dump_flags = %w[
      --exclude-schema=community_core --exclude-schema=community_state
      --extension=plpgsql
    ]
  end
end
