# mypy: allow-subclassing-any
from django.db import migrations

RULES = """
SELECT community_core.create_rollup(
    'forum_topic', 'reply_count', 'count(*)', 'forum_reply');
SELECT community_core.create_rollup(
    'forum_topic', 'last_reply_at', 'max(created_at)', 'forum_reply');
SELECT community_core.audit_changes('forum_topic', erasable => true);
SELECT community_core.audit_changes('forum_reply', erasable => true);
SELECT community_core.declare_people('auth_user');
"""
REVERSE = """
SELECT community_core.undeclare_people('auth_user');
SELECT community_core.stop_audit_changes('forum_reply');
SELECT community_core.stop_audit_changes('forum_topic');
SELECT community_core.drop_rollup('forum_topic', 'last_reply_at');
SELECT community_core.drop_rollup('forum_topic', 'reply_count');
"""


class Migration(migrations.Migration):
    dependencies = [("forum", "0001_initial")]
    operations = [migrations.RunSQL(RULES, REVERSE)]
