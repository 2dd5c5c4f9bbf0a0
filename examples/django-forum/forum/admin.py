# mypy: allow-any-generics
from django.contrib import admin
from django_community_core.admin import HistoryAdmin, HistoryMixin, add_history

from .models import Reply, Topic


class TopicAdmin(HistoryMixin, admin.ModelAdmin):
    list_display = ("title", "reply_count")


admin.site.register(Topic, TopicAdmin)
admin.site.register(Reply, HistoryAdmin)
add_history(admin.site)
