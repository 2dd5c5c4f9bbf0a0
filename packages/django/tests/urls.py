from django.contrib import admin
from django.urls import path
from django_community_core.admin import HistoryAdmin, add_history

from .models import Cafe, Draft, Label, Member, Note

admin.site.register(Note, HistoryAdmin)
admin.site.register([Cafe, Draft, Label, Member])
add_history(admin.site)

urlpatterns = [path("admin/", admin.site.urls)]
