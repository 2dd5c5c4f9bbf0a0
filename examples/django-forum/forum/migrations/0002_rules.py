from django.db import migrations

RULES = """
SELECT community_core.create_rollup(
    'forum_topic', 'reply_count', 'count(*)', 'forum_reply');
SELECT community_core.create_rollup(
    'forum_topic', 'last_reply_at', 'max(created_at)', 'forum_reply');
SELECT community_core.audit_tables(
    skip => '{forum_job, archive_revision, django_admin_log,
              django_content_type, auth_permission, django_session}',
    exclude => '{auth_user.last_login}');
SELECT community_core.declare_people('auth_user');
SELECT community_core.set_option('auth_user', 'is_actor', 'on');
SELECT community_core.declare_rows('django_admin_log', 'user_id', 'no');
SELECT community_core.declare_rows(t, c, 'no') FROM (VALUES
    ('forum_topic', 'public.forum_reply.topic_id'),
    ('auth_group', 'public.auth_user_groups.group_id'),
    ('auth_permission', 'public.auth_user_user_permissions.permission_id'),
    ('django_content_type', 'public.auth_permission.content_type_id')
) AS answers (t, c);
"""
REVERSE = """
SELECT community_core.undeclare_people('auth_user');
SELECT community_core.drop_rollup('forum_topic', 'last_reply_at');
SELECT community_core.drop_rollup('forum_topic', 'reply_count');
"""


class Migration(migrations.Migration):
    dependencies = [
        ("forum", "0001_initial"),
        ("archive", "0001_initial"),
        ("admin", "0003_logentry_add_action_flag_choices"),
        ("auth", "0012_alter_user_first_name_max_length"),
        ("sessions", "0001_initial"),
    ]
    operations = [migrations.RunSQL(RULES, REVERSE)]
