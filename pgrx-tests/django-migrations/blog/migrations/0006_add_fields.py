# mypy: allow-subclassing-any
from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('blog', '0005_widen_key'),
    ]

    operations = [
        migrations.AddField(
            model_name='article',
            name='is_pinned',
            field=models.BooleanField(default=False),
        ),
        migrations.AddField(
            model_name='member',
            name='language',
            field=models.CharField(default='en', max_length=5),
        ),
    ]
