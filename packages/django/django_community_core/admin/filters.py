"""The filters above a page of changes."""

from django import forms
from django.db import connections
from django.http import QueryDict
from django.utils.text import capfirst

from ..database import query
from ..tables import models_with_tables

AUDITED = """SELECT name FROM unnest(%s::text[]) AS name
             WHERE EXISTS (SELECT FROM pg_trigger JOIN pg_proc ON pg_proc.oid = tgfoid
                           WHERE tgrelid = to_regclass(name) AND proname = 'audit_record')"""


def model_choices(using: str) -> list[tuple[str, str]]:
    by_table = {connections[using].ops.quote_name(model._meta.db_table): model._meta for model in models_with_tables()}
    options = [by_table[table] for (table,) in query(using, AUDITED, list(by_table))]
    choices = [(one.db_table, f"{capfirst(one.verbose_name_plural)} ({one.app_label})") for one in options]
    return [("", "All models"), *sorted(choices, key=lambda choice: choice[1])]


class PersonFilter(forms.Form):
    person = forms.CharField(required=False, widget=forms.TextInput({"placeholder": "Name, username or id"}))
    # The last entry of the previous page. The template leaves it out, so that a new filter starts on the first page.
    before = forms.CharField(required=False, widget=forms.HiddenInput)


class PersonAndModelFilter(PersonFilter):
    def __init__(self, data: QueryDict, using: str) -> None:
        super().__init__(data)
        self.fields["model"] = forms.ChoiceField(required=False, choices=model_choices(using))
