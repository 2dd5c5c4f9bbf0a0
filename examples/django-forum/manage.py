"""Runs Django's commands. The server is that of PGHOST and PGPORT."""

import os

from django.core.management import execute_from_command_line

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "project.settings")
execute_from_command_line()
