class ApplicationController < ActionController::Base
  around_action :with_actor, if: :current_user

  private

  def with_actor
    store_claims({ sub: current_user.id.to_s }.to_json)
    yield
  ensure
    store_claims("")
  end

  def store_claims(claims)
    db = ActiveRecord::Base.connection
    db.execute("SET request.jwt.claims = #{db.quote(claims)}")
  end

  # Stands in for the application's own sign-in.
  def current_user
    @current_user ||= User.find_by(id: request.env["forum.user_id"])
  end
end
