class AddRules < ActiveRecord::Migration[6.1]
  def up
    execute <<~SQL
      SELECT community_core.create_rollup(
        'topics', 'reply_count', 'count(*)', 'replies');
      SELECT community_core.create_rollup(
        'topics', 'last_reply_at', 'max(created_at)', 'replies');
      SELECT community_core.audit_tables(skip => '{jobs,versions}');
      SELECT community_core.declare_people('users');
      SELECT community_core.set_option('users', 'is_actor', 'on');
      SELECT community_core.declare_rows(
        'topics', 'public.replies.topic_id', 'no');
    SQL
  end

  def down
    execute <<~SQL
      SELECT community_core.undeclare_personal_data('topics', 'id');
      SELECT community_core.undeclare_people('users');
      SELECT community_core.drop_rollup('topics', 'last_reply_at');
      SELECT community_core.drop_rollup('topics', 'reply_count');
    SQL
  end
end
