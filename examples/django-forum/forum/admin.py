from django.contrib import admin

from .community import HistoryAdmin
from .models import Reply, Topic

admin.site.register(Topic, HistoryAdmin, list_display=["title", "reply_count"])
admin.site.register(Reply, HistoryAdmin)
