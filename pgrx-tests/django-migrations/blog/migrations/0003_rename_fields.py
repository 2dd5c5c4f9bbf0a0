# mypy: allow-subclassing-any
from django.db import migrations


class Migration(migrations.Migration):

    dependencies = [
        ('blog', '0002_engines'),
    ]

    operations = [
        migrations.RenameField(
            model_name='comment',
            old_name='post',
            new_name='article',
        ),
        migrations.RenameField(
            model_name='comment',
            old_name='hidden',
            new_name='is_hidden',
        ),
        migrations.RenameField(
            model_name='link',
            old_name='one',
            new_name='first',
        ),
        migrations.RenameField(
            model_name='score',
            old_name='user',
            new_name='player',
        ),
        migrations.RenameField(
            model_name='user',
            old_name='password',
            new_name='password_digest',
        ),
    ]
