"""A page and a snippet, as every Wagtail site defines some."""

from django.db import models
from modelcluster.contrib.taggit import ClusterTaggableManager
from modelcluster.fields import ParentalKey
from taggit.models import TaggedItemBase
from wagtail.models import Page
from wagtail.snippets.models import register_snippet


@register_snippet
class Advert(models.Model):
    text = models.CharField(max_length=100)


class ArticleTag(TaggedItemBase):
    content_object = ParentalKey("Article", related_name="tagged_items")


class Article(Page):
    body = models.TextField(blank=True)
    advert = models.ForeignKey(Advert, null=True, blank=True, on_delete=models.SET_NULL)
    tags = ClusterTaggableManager(through=ArticleTag, blank=True)

    content_panels = (*Page.content_panels, "body", "advert", "tags")
