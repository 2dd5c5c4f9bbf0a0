ENV["RAILS_ENV"] ||= "test"
require_relative "../config/environment"
require "rails/test_help"

module DeferKeys
  def disable_referential_integrity
    select_values(<<~SQL).each { |statement| execute(statement) }
      SELECT format('ALTER TABLE %s ALTER CONSTRAINT %I DEFERRABLE',
                    conrelid::regclass, conname)
      FROM pg_constraint
      WHERE contype = 'f' AND NOT condeferrable AND conparentid = 0
        AND connamespace = current_schema::regnamespace
    SQL
    transaction do
      execute("SET CONSTRAINTS ALL DEFERRED")
      yield
    end
  end
end
ActiveRecord::Base.connection.class.prepend(DeferKeys)

module ActiveSupport
  class TestCase
    fixtures :all

    def sql(query, *values)
      ActiveRecord::Base.connection.select_rows(ActiveRecord::Base.sanitize_sql([query, *values]))
    end
  end
end
