"""The content of a small site, and the forms that an editor sends to Wagtail's admin."""

from dataclasses import dataclass, field
from typing import Any

from django.contrib.auth.models import Group, User
from django.core.files.uploadedfile import SimpleUploadedFile
from news.models import Advert, Article
from wagtail.contrib.redirects.models import Redirect
from wagtail.documents.models import Document
from wagtail.images.models import Image
from wagtail.images.tests.utils import get_test_image_file
from wagtail.models import Collection, Page, Site


@dataclass
class Action:
    name: str
    path: str
    form: dict[str, Any] = field(default_factory=dict)


def publish(parent: Page, slug: str, author: User, **fields: object) -> Article:
    page = parent.add_child(instance=Article(title=slug.title(), slug=slug, body="First words", owner=author, **fields))
    page.tags.add("local", slug)
    page.save_revision(user=author).publish(user=author)
    page.refresh_from_db()
    return page


def page_actions(author: User, advert: Advert) -> list[Action]:
    home = Site.objects.get().root_page
    section = publish(home, "section", author)
    story = publish(section, "story", author, advert=advert)
    other = publish(home, "other", author)
    locked = publish(home, "locked", author)
    Page.objects.filter(pk=locked.pk).update(locked=True, locked_by=author)
    pending = publish(home, "pending", author)
    pending.save_revision(user=author)
    task = pending.get_workflow().start(pending, author).current_task_state
    new = {"title": "New", "slug": "new", "body": "Grüße 🌍", "tags": "local, fresh"}
    edit = new | {"slug": "story"}
    live = {"action-publish": "1"}
    copy = {"new_title": "Copy", "new_slug": "copy", "new_parent_page": home.pk, "publish_copies": "on"}
    comment = {"comments-TOTAL_FORMS": 1, "comments-INITIAL_FORMS": 0, "comments-0-text": "Too long", "comments-0-contentpath": "title"}
    comment |= {"comments-0-replies-TOTAL_FORMS": 0, "comments-0-replies-INITIAL_FORMS": 0}
    return [
        Action("create a draft", f"pages/add/news/article/{home.pk}/", new),
        Action("publish a new page", f"pages/add/news/article/{section.pk}/", new | live),
        Action("save a draft", f"pages/{story.pk}/edit/", edit),
        Action("publish an edit", f"pages/{story.pk}/edit/", edit | live),
        Action("change a slug", f"pages/{section.pk}/edit/", new | live),
        Action("schedule a page", f"pages/{story.pk}/edit/", edit | live | {"go_live_at": "2999-01-01 10:00"}),
        Action("comment on a page", f"pages/{story.pk}/edit/", edit | comment),
        Action("submit for moderation", f"pages/{story.pk}/edit/", edit | {"action-submit": "1"}),
        Action("approve a page", f"pages/workflow/action/{pending.pk}/approve/{task.pk}/"),
        Action("unpublish a tree", f"pages/{section.pk}/unpublish/", {"include_descendants": "on"}),
        Action("copy a tree", f"pages/{section.pk}/copy/", copy | {"copy_subpages": "on"}),
        Action("make an alias", f"pages/{story.pk}/copy/", copy | {"alias": "on"}),
        Action("move a tree", f"pages/{section.pk}/move/{other.pk}/confirm/"),
        Action("reorder pages", f"pages/{other.pk}/set_position/?position=0"),
        Action("lock a page", f"pages/{story.pk}/lock/"),
        Action("unlock a page", f"pages/{locked.pk}/unlock/"),
        Action("make a page private", f"pages/{story.pk}/privacy/", {"restriction_type": "login"}),
        Action("delete a page", f"pages/{story.pk}/delete/"),
        Action("delete a tree", f"pages/{section.pk}/delete/"),
        Action("delete pages in bulk", f"bulk/wagtailcore/page/delete/?id={other.pk}&id={pending.pk}"),
    ]


def all_actions(author: User, editor: User) -> list[Action]:
    """Creates the content. Each action starts from it, because the one before is undone."""
    advert = Advert.objects.create(text="Buy one")
    redirect = Redirect.objects.create(old_path="/old", redirect_link="http://localhost/new")
    document = Document.objects.create(title="Terms", file=SimpleUploadedFile("terms.txt", b"Terms"))
    document.tags.add("legal")
    image = Image.objects.create(title="Logo", file=get_test_image_file())
    editors = Group.objects.get(name="Editors")
    account = {"username": editor.username, "email": "new@example.org", "first_name": "Ida", "last_name": "Berg", "groups": editors.pk}
    return [
        *page_actions(author, advert),
        Action("add a snippet", "snippets/news/advert/add/", {"text": "Buy two"}),
        Action("edit a snippet", f"snippets/news/advert/edit/{advert.pk}/", {"text": "Buy three"}),
        Action("delete a snippet in use", f"snippets/news/advert/delete/{advert.pk}/"),
        Action("add a redirect", "redirects/add/", {"old_path": "/older", "redirect_link": "http://localhost/new"}),
        Action("delete a redirect", f"redirects/{redirect.pk}/delete/"),
        Action("add a collection", "collections/add/", {"name": "Press", "parent": Collection.get_first_root_node().pk}),
        Action("upload a document", "documents/add/", {"title": "Prices", "file": SimpleUploadedFile("prices.txt", b"Prices")}),
        Action("delete a document", f"documents/delete/{document.pk}/"),
        Action("tag an image", f"images/{image.pk}/", {"title": "New logo", "tags": "brand"}),
        Action("delete an image", f"images/{image.pk}/delete/"),
        Action("edit a user", f"users/edit/{editor.pk}/", account),
        Action("delete a group", f"groups/delete/{editors.pk}/"),
    ]
