from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [
        ("archive", "0001_initial"),
        ("forum", "0002_rules"),  # Its SQL uses the former name.
    ]
    operations = [migrations.RenameModel("Revision", "Version")]
