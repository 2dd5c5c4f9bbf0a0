"""The filters above a page of changes."""

from django import forms
from django.utils.text import capfirst

from .names import models_with_tables


def model_choices() -> list[tuple[str, str]]:
    options = [model._meta for model in models_with_tables()]
    choices = [(one.db_table, f"{capfirst(one.verbose_name_plural)} ({one.app_label})") for one in options]
    return [("", "All models"), *sorted(choices, key=lambda choice: choice[1])]


class PersonFilter(forms.Form):
    person = forms.CharField(required=False, widget=forms.TextInput({"placeholder": "Username or id"}))
    # The last entry of the previous page. The template leaves it out, so that a new filter starts on the first page.
    before = forms.CharField(required=False, widget=forms.HiddenInput)


class PersonAndModelFilter(PersonFilter):
    model = forms.ChoiceField(required=False, choices=model_choices)
