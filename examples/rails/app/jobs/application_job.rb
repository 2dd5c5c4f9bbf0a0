class ApplicationJob < ActiveJob::Base
  around_perform { |job, work| Audit.acting(nil, job.job_id, &work) }
end
