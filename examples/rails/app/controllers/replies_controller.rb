class RepliesController < ApplicationController
  # update_all opens no transaction.
  def update
    changed = Reply.where(id: params[:id], user: current_user).update_all(body: params.require(:body))
    head(changed.zero? ? :not_found : :no_content)
  end
end
