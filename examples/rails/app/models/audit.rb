# Tells the audit log who makes the following changes, and which request, job or task they belong to.
module Audit
  # Gives the writes of the block an actor, which may be nil, and a context. Blocks can be nested.
  def self.acting(user, context)
    outer = Thread.current[:audit_settings]
    store([user ? { sub: user.id.to_s }.to_json : "", context.to_s])
    yield
  ensure
    store(outer)
  end

  def self.store(settings)
    Thread.current[:audit_settings] = settings
    claims, context = settings || ["", ""]
    db = ActiveRecord::Base.connection
    db.execute(<<~SQL)
      SELECT set_config('request.jwt.claims', #{db.quote(claims)}, false),
             set_config('community_core.audit_context', #{db.quote(context)}, false)
    SQL
  rescue ActiveRecord::StatementInvalid => e
    # The block has failed inside a transaction, whose rollback restores the settings. Keep its error.
    raise unless e.cause.is_a?(PG::InFailedSqlTransaction)
  end
  private_class_method :store
end
