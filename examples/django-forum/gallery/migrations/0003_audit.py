from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("gallery", "0002_count_likes"), ("forum", "0002_rules")]
    operations = [migrations.RunSQL("SELECT community_core.audit_tables()", migrations.RunSQL.noop)]
