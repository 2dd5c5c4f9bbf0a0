require "test_helper"

class RolledBackTest < ActiveSupport::TestCase
  test "fixtures get the true figures" do
    assert_equal [2, 2], [topics(:hello).reply_count, topics(:hello).last_reply_at.day]
  end

  test "a write to a rollup has no effect" do
    stale = topics(:hello)
    stale.replies.create!(user: users(:bob), body: "One more")
    stale.update!(title: "Hi", reply_count: 0)
    assert_equal 3, stale.reload.reply_count
  end

  test "an erasure waits for a commit" do
    id = users(:ada).destroy!.id.to_s
    found = sql("SELECT found_in FROM community_core.verify_erasure('users', ?, ARRAY[?])", id, "ada@example.org")
    assert_includes found, ["log"]
  end
end

class CommittedTest < ActionDispatch::IntegrationTest
  self.use_transactional_tests = false

  def edit_as_ada
    patch reply_path(replies(:first)), params: { body: "Edited" }, env: { "forum.user_id" => users(:ada).id }
    assert_response :no_content
  end

  test "the actor is the user of the request and ends with it" do
    edit_as_ada
    replies(:first).update!(body: "Edited again")
    actors = sql("SELECT actor FROM community_core.audit_history('replies', ?)", replies(:first).id.to_s)
    assert_equal [[users(:ada).id.to_s], [nil]], actors.last(2)
  end

  def newest_entries(table, count)
    sql("SELECT actor, context, transaction_id FROM community_core.audit_feed(?, page_size => ?)", table, count)
  end

  def revert(table, context)
    sql("SELECT * FROM community_core.revert_changes(?, context => ?)", table, context)
  end

  test "the transactions of a request are reverted together" do
    post clear_topic_path(topics(:hello))
    assert_equal 0, Reply.count
    _actors, contexts, transactions = newest_entries("replies", 2).transpose
    assert_equal [[response.headers["X-Request-Id"]], 2], [contexts.uniq, transactions.uniq.size]

    revert("replies", contexts.first)
    assert_equal [2, 2], [Reply.count, topics(:hello).reload.reply_count]
  end

  test "the transactions of a job are reverted together" do
    Topic.create!(title: "Second")
    job = CloseTopicsJob.new
    job.perform_now
    assert_equal ["Hello (closed)", "Second (closed)"], Topic.order(:title).pluck(:title)

    revert("topics", job.job_id)
    assert_equal %w[Hello Second], Topic.order(:title).pluck(:title)
  end

  test "a block keeps its actor and context around a job, and ends them" do
    context = "ticket #{SecureRandom.uuid}"
    Audit.acting(users(:bob), context) do
      CloseTopicsJob.perform_now
      Reply.find_each { |reply| reply.update!(body: "") }
    end
    Topic.create!(title: "Later")
    assert_equal([[users(:bob).id.to_s, context]] * 2, newest_entries("replies", 2).map { |entry| entry.first(2) })
    assert_equal [nil, nil], newest_entries("topics", 1).first.first(2)

    revert("replies", context)
    assert_equal "Hello", replies(:second).reload.body
  end

  test "a block that fails in a transaction raises its own error, and leaves no actor" do
    assert_raises(ActiveRecord::NotNullViolation) do
      Reply.transaction { Audit.acting(users(:bob), "failing") { Reply.update_all(user_id: nil) } }
    end
    Topic.create!(title: "Later")
    assert_equal [nil, nil], newest_entries("topics", 1).first.first(2)
  end

  test "a deleted topic returns with its replies" do
    id = topics(:hello).destroy!.id
    entry = sql("SELECT entry FROM community_core.audit_history('topics', ?)", id.to_s).last.first
    sql("SELECT * FROM community_core.undo_transaction('topics', ?)", entry)
    assert_equal [2, 2], [Topic.find(id).reply_count, Reply.count]
  end

  test "a deleted user leaves nothing" do
    edit_as_ada
    id = users(:ada).destroy!.id.to_s
    sql("SELECT * FROM community_core.erase_person('users', ?)", id)
    assert_empty sql(<<~SQL, id, "ada@example.org")
      SELECT * FROM community_core.verify_erasure('users', ?, ARRAY[?])
    SQL
    assert_equal 1, topics(:hello).reload.reply_count
    assert_empty sql("SELECT * FROM community_core.verify_audit()")
  end
end
