class TopicsController < ApplicationController
  # Each destroy! commits a transaction of its own.
  def clear
    Topic.find(params[:id]).replies.each(&:destroy!)
    head :no_content
  end
end
