class ApplicationController < ActionController::Base
  around_action do |_, action|
    Audit.acting(current_user, request.request_id, &action)
  end

  private

  # Stands in for the application's own sign-in.
  def current_user
    @current_user ||= User.find_by(id: request.env["forum.user_id"])
  end
end
