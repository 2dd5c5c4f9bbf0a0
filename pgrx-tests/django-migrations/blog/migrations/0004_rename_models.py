# mypy: allow-subclassing-any
from django.db import migrations


class Migration(migrations.Migration):

    dependencies = [
        ('blog', '0003_rename_fields'),
    ]

    operations = [
        migrations.RenameModel(
            old_name='Post',
            new_name='Article',
        ),
        migrations.RenameModel(
            old_name='User',
            new_name='Member',
        ),
    ]
