from django.contrib import admin
from django.urls import path
from forum import views

urlpatterns = [
    path("admin/", admin.site.urls),
    path("topics/<int:topic_id>/reply", views.reply),
    path("topics/<int:topic_id>/undo", views.undo),
]
