class CloseTopicsJob < ApplicationJob
  def perform
    Topic.find_each { |topic| topic.update!(title: "#{topic.title} (closed)") }
  end
end
