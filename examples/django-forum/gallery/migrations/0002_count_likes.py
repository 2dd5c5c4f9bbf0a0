from typing import Any

from django.db import migrations

ADD_COLUMN = """
ALTER TABLE gallery_like ADD object_number bigint GENERATED ALWAYS AS (
    CASE WHEN object_id !~ '^[0-9]{1,19}$' THEN NULL
         WHEN object_id::numeric <= 9223372036854775807 THEN object_id::bigint
    END) STORED;
CREATE INDEX ON gallery_like (object_number);
"""
DROP_COLUMN = "ALTER TABLE gallery_like DROP object_number"
COUNT = """
SELECT community_core.create_rollup('gallery_photo', 'like_count', 'count(*)',
    'gallery_like', child_key => '{object_number}', filter => %s)
"""
STOP = "SELECT community_core.drop_rollup('gallery_photo', 'like_count')"


def count_likes(apps: Any, editor: Any) -> None:
    types = apps.get_model("contenttypes", "ContentType").objects
    photo, _ = types.using(editor.connection.alias).get_or_create(
        app_label="gallery", model="photo")
    editor.execute(COUNT, [f"content_type_id = {photo.pk}"])


class Migration(migrations.Migration):
    dependencies = [
        ("gallery", "0001_initial"),
        ("contenttypes", "0002_remove_content_type_name"),
    ]
    operations = [
        migrations.RunSQL(ADD_COLUMN, DROP_COLUMN),
        migrations.RunPython(count_likes, migrations.RunPython.noop),
        migrations.RunSQL(migrations.RunSQL.noop, STOP),
    ]
