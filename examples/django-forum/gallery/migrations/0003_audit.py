from django.db import migrations

RULES = """
SELECT community_core.audit_tables();
SELECT community_core.declare_rows('gallery_like', 'object_id', 'no');
"""


class Migration(migrations.Migration):
    dependencies = [("gallery", "0002_count_likes"), ("forum", "0002_rules")]
    operations = [migrations.RunSQL(RULES, migrations.RunSQL.noop)]
