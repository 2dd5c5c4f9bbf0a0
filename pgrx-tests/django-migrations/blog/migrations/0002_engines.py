# mypy: allow-subclassing-any
"""Attaches the engines. Later migrations need no SQL of their own."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("blog", "0001_initial")]

    operations = [
        migrations.RunSQL(
            "SELECT community_core.create_rollup('blog_post', 'comment_count', 'count(*)', 'blog_comment', filter => 'NOT hidden')",
            "SELECT community_core.drop_rollup('blog_post', 'comment_count')",
        ),
        migrations.RunSQL(
            "SELECT community_core.audit_tables(tables => '{blog_user}')",
            "SELECT community_core.stop_audit_changes('blog_user')",
        ),
        migrations.RunSQL(
            "SELECT community_core.create_canonical_pair('blog_link', 'one_id', 'other_id')",
            "SELECT community_core.drop_canonical_pair('blog_link')",
        ),
        migrations.RunSQL(
            """SELECT community_core.create_benchmark(
                   'scores', 'SELECT user_id AS subject, points AS value, made_at AS observed_at FROM blog_score',
                   consent => 'blog_consent', watch => '{"blog_score": "user_id"}', minimum => 0, maximum => 100)""",
            "SELECT community_core.drop_benchmark('scores')",
        ),
    ]
