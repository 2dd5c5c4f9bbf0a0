import os
import shutil
import uuid
from functools import partial
from pathlib import Path
from unittest.mock import patch

from celery import Celery
from celery.contrib.testing.worker import start_worker
from django.contrib.auth.models import Permission, User
from django.contrib.staticfiles.testing import StaticLiveServerTestCase
from django.db import DEFAULT_DB_ALIAS, connection
from django.test import TestCase, TransactionTestCase, tag
from django_community_core import acting, audit_feed, erase_person, export_person, restore_row, revert_changes, row_history
from django_community_core.admin.feed import read_feed
from django_community_core.database import query
from selenium import webdriver
from selenium.webdriver.common.by import By
from selenium.webdriver.support.wait import WebDriverWait

from .models import Job, Reply, Topic
from .tasks import delete_spam

HISTORY = "SELECT entry, operation, actor FROM community_core.audit_history(%s, %s)"
PAGES = "/admin/forum/topic/log"
SET_ACTOR = "SELECT set_config('request.jwt.claims', %s, false), set_config('community_core.audit_context', %s, false)"

feed = partial(read_feed, DEFAULT_DB_ALIAS)
sql = partial(query, DEFAULT_DB_ALIAS)


class RolledBack(TestCase):
    fixtures = ("forum",)

    def test_a_fixture_gets_the_true_figures_in_any_order(self):
        topic = Topic.objects.get()
        self.assertEqual((topic.reply_count, topic.last_reply_at.day), (2, 2))

    def test_a_stale_save_keeps_the_count(self):
        stale = Topic.objects.get()
        Reply.objects.create(topic=stale, author_id=1, body="One more")
        stale.save()
        self.assertEqual(Topic.objects.get().reply_count, 3)

    def test_an_erasure_waits_for_a_commit(self):
        User.objects.get(pk=1).delete()
        found = sql("SELECT found_in FROM community_core.verify_erasure('auth_user', '1', %s)", ["Ada wrote"])
        self.assertIn(("log",), found)

    def test_only_a_superuser_may_undo(self):
        User.objects.filter(pk=1).update(is_staff=True)
        self.client.force_login(User.objects.get(pk=1))
        self.assertEqual(self.client.post("/admin/forum/topic/1/history/", {"entry": "1"}).status_code, 403)
        for page in ("recent", "deleted", "undo"):
            self.assertEqual(self.client.post(f"{PAGES}/{page}/").status_code, 403)

    def test_the_admin_of_another_package_keeps_its_list_and_gains_the_history(self):
        self.client.force_login(User.objects.get(pk=2))
        for text in ("Deleted users", "Add user", "ada@example.org"):
            self.assertContains(self.client.get("/admin/auth/user/"), text)
        self.assertContains(self.client.get("/admin/auth/user/1/history/"), "<ins>ada@example.org</ins>")

    def test_a_table_that_is_not_recorded_keeps_the_history_of_django(self):
        connection.check_constraints()
        sql("SELECT community_core.stop_audit_changes('forum_topic')")
        self.client.force_login(User.objects.get(pk=2))
        self.assertTemplateUsed(self.client.get("/admin/forum/topic/1/history/"), "admin/object_history.html")
        self.assertContains(self.client.get(f"{PAGES}/deleted/"), "errornote")

    @patch("django_community_core.admin.listing.PAGE_SIZE", 2)
    def test_the_next_page_goes_on_where_the_first_ended(self):
        sql(SET_ACTOR, '{"sub": "importer"}', "")
        for title in ("A", "B", "C"):
            Topic.objects.update(title=title)
        self.client.force_login(User.objects.get(pk=2))
        first = self.client.get(f"{PAGES}/recent/")
        second = self.client.get(f"{PAGES}/recent/", {"before": first.context["older"]})
        self.assertContains(first, "Unknown user importer")
        self.assertContains(second, "<ins>A</ins>")
        self.assertNotContains(second, "<ins>B</ins>")
        self.assertContains(self.client.get(f"{PAGES}/recent/", {"before": "nonsense"}), "errornote")


class Committed(TransactionTestCase):
    fixtures = ("forum",)

    def test_the_actor_is_the_user_of_the_request_and_ends_with_it(self):
        self.client.force_login(User.objects.get(pk=1))
        reply = self.client.post("/topics/1/reply", {"body": "Hi"}).content.decode()
        Reply.objects.filter(pk=reply).update(body="Hello")
        history = [entry[1:] for entry in sql(HISTORY, "forum_reply", reply)]
        self.assertEqual(history[-2:], [("INSERT", "1"), ("UPDATE", None)])

    def press(self, change, **form):
        self.client.force_login(User.objects.get(pk=2))
        return self.client.post(f"{PAGES}/undo/", {"table": change.table_name, "entry": change.entry, **form})

    def test_a_refused_undo_shows_its_reason_and_a_restore_gets_past_it(self):
        for title in ("Second", "Third"):
            Topic.objects.update(title=title)
        second = feed("forum_topic")[1]
        refused = self.press(second, confirmed="yes")
        self.assertIn("undo them first", refused.context["refusal"])
        self.assertEqual(refused.context["groups"][0].columns(), ["title"])
        self.assertEqual(Topic.objects.get().title, "Third")
        shown = self.press(second, key="1").context["staying"]
        self.press(second, key="1", staying=shown, confirmed="yes")
        self.assertEqual(Topic.objects.get().title, "Second")

    def test_an_undo_takes_back_a_whole_request_but_only_one_transaction_of_a_job(self):
        for context, expected in ((str(uuid.uuid4()), "Hello"), ("nightly job", "Second")):
            sql(SET_ACTOR, "", context)
            for title in ("Second", "Third"):
                Topic.objects.update(title=title)
            self.press(feed("forum_topic")[0], context=context, confirmed="yes")
            self.assertEqual(Topic.objects.get().title, expected)

    def test_a_finished_job_does_not_stop_the_undo_of_its_request(self):
        with acting(1) as context:
            Topic.objects.update(title="Second")
            Job.objects.create(task="Tell the readers")
        Job.objects.update(task="Done")
        self.press(feed("forum_topic")[0], context=context, confirmed="yes")
        self.assertEqual(Topic.objects.get().title, "Hello")

    def test_a_command_names_its_actor(self):
        moderator = User.objects.get(pk=2)
        with acting(moderator, "nightly clean-up"):
            Reply.objects.filter(body__contains="Ada").delete()
        change = feed("forum_reply")[0]
        self.assertEqual((change.actor, change.context), ("2", "nightly clean-up"))

    def test_a_task_is_undone_like_a_request(self):
        celery = Celery(broker="memory://", backend="cache+memory://")
        celery.conf.update(broker_transport_options={"polling_interval": 0.01}, worker_hijack_root_logger=False)
        self.addCleanup(celery.close)
        moderator = User.objects.get(pk=2)
        Reply.objects.update(body="Cheap watches")
        with start_worker(celery, perform_ping_check=False):
            job = delete_spam.apply_async(["Cheap"], headers={"user_id": moderator.pk})
            job.get(interval=0.01)
        changes = audit_feed(Reply, context=job.id).changes
        self.assertEqual([(change.operation, change.actor) for change in changes], [("DELETE", "2")] * 2)
        self.assertEqual(len({change.transaction_id for change in changes}), 2)
        self.assertContains(self.press(changes[0], context=job.id), "Undo this request?")

        revert_changes(Reply, context=job.id)
        self.assertEqual(Topic.objects.get().reply_count, 2)
        with acting(1) as context:
            delete_spam("Cheap")
        self.assertEqual([change.actor for change in audit_feed(Reply, context=context).changes], ["1"] * 2)

    def test_a_moderator_undoes_an_edit_in_the_forums_own_view(self):
        topic = Topic.objects.get()
        with acting(2):
            Topic.objects.update(title="Spam", options={"pinned": True})
        form = {"entry": row_history(topic)[0].entry}
        Topic.objects.update(title="Later")
        ada = User.objects.get(pk=1)
        self.client.force_login(ada)
        self.assertEqual(self.client.post("/topics/1/undo", form).status_code, 403)

        ada.user_permissions.add(Permission.objects.get(codename="delete_topic"))
        self.assertEqual(self.client.post("/topics/2/undo", form).status_code, 404)
        asked = self.client.post("/topics/1/undo", form).json()
        self.assertEqual((asked["confirm"], asked["lines"][0]["outcome"]), (["partial"], "changed since"))
        self.assertEqual(self.client.post("/topics/1/undo", {**form, "confirm": asked["confirm"]}).status_code, 204)
        self.assertEqual(Topic.objects.values_list("title", "options").get(), ("Later", {}))
        self.assertEqual(self.client.post("/topics/1/undo", form).status_code, 422)

    def test_the_forums_own_view_undoes_a_whole_request_but_only_one_run_of_a_job(self):
        self.client.force_login(User.objects.get(pk=2))
        for context, expected in ((None, "Hello"), ("hourly renaming", "Second")):
            with acting(2, context):
                for title in ("Second", "Third"):
                    Topic.objects.update(title=title)
            self.client.post("/topics/1/undo", {"entry": row_history(Topic, 1)[0].entry})
            self.assertEqual(Topic.objects.get().title, expected)

    def test_the_functions_of_the_guide_read_and_restore(self):
        topic = Topic.objects.get()
        moderator = User.objects.get(pk=2)
        with acting(moderator):
            for number in range(21):
                Topic.objects.update(title=f"Title {number}")
        newest, previous, *older = row_history(topic)
        restore_row(topic, entry=previous.entry)

        first = audit_feed(actor=moderator, page_size=20)
        second = audit_feed(actor=moderator, page_size=20, before=first.next)
        self.assertEqual(newest.changes, {"title": ("Title 19", "Title 20")})
        self.assertEqual(Topic.objects.get().title, "Title 19")
        self.assertEqual(second.changes[0], older[18])

    def test_a_preview_shows_the_warnings_and_changes_nothing(self):
        with connection.cursor() as cursor:
            Topic.objects.get().delete()
            cursor.execute("CREATE TABLE unrecorded_poll (topic_id bigint REFERENCES forum_topic ON DELETE CASCADE)")
            page = self.press(feed("forum_topic")[0])
            cursor.execute("DROP TABLE unrecorded_poll")
        self.assertContains(page, "unrecorded_poll")
        self.assertContains(page, "<ins>Ada wrote this</ins>")
        self.assertFalse(Topic.objects.exists())

    def test_a_preview_refuses_a_reply_whose_topic_is_gone(self):
        Topic.objects.get().delete()
        self.assertIn("forum_topic", self.press(feed("forum_reply", pk="1")[0], key="1").context["refusal"])

    def test_a_deleted_user_leaves_nothing(self):
        self.client.force_login(User.objects.get(pk=1))
        self.client.post("/topics/1/reply", {"body": "Write to ada@example.org"})
        user = User.objects.get(pk=1)
        rows = export_person(user)

        user_id = user.pk
        user.delete()
        erase_person(User, user_id)
        self.assertEqual({row.model for row in rows}, {User, Reply})
        self.assertEqual(sql("SELECT * FROM community_core.verify_erasure('auth_user', '1', %s)", ["ada@example.org"]), [])
        self.assertEqual(Topic.objects.get().reply_count, 1)
        self.assertEqual(sql("SELECT * FROM community_core.verify_audit()"), [])


@tag("browser")
class InChromium(StaticLiveServerTestCase):
    def setUp(self):
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        for flag in ("headless", "disable-gpu", "disable-background-networking", "disable-component-update",
                     "disable-sync", "no-first-run", "window-size=1200,760"):
            options.add_argument(f"--{flag}")
        if os.geteuid() == 0:
            options.add_argument("--no-sandbox")
        self.browser = webdriver.Chrome(options, webdriver.ChromeService(shutil.which("chromedriver")))
        self.addCleanup(self.browser.quit)
        self.browser.implicitly_wait(30)

    def find(self, xpath):
        return self.browser.find_element(By.XPATH, xpath)

    def visit(self, page):
        self.browser.get(f"{self.live_server_url}/admin/forum/topic/{page}")

    def confirm(self):
        self.find("//*[@name='confirmed']").click()
        return self.find("//*[@class='success']").text

    def sign_in(self):
        self.find("//*[@name='username']").send_keys("grace")
        self.find("//*[@name='password']").send_keys("secret\n")

    def test_an_admin_unfolds_a_request_sees_its_conflict_and_undoes_the_rest(self):
        grace = User.objects.create_superuser("grace", password="secret")
        topic = Topic.objects.create(title="Picnic", options={"pinned": True, "colour": "green"})
        Reply.objects.bulk_create(Reply(topic=topic, author=grace, body=body) for body in ("Tea", "Jam", "Figs"))
        with acting(grace) as context:
            Reply.objects.all().delete()
            Topic.objects.update(title="Closed", options={"pinned": False, "colour": "green"})
        with acting(User.objects.create_user("ada", first_name="Ada", last_name="Okafor")):
            Topic.objects.update(title="Picnic in May")
        self.visit("log/recent/")
        self.sign_in()

        request = f"//section[header/code='{context}']"
        self.assertIn("options › pinned: true → false", self.find(request).text)
        self.assertNotIn("green", self.find(request).text)
        self.assertEqual(self.find(request).text.count("deleted"), 2)
        self.find(f"{request}//summary[.='1 more change']").click()
        self.assertEqual(self.find(request).text.count("deleted"), 3)

        self.find(f"{request}//button[.='Undo']").click()
        staying = self.find("//tr[@class='stays']").text
        self.assertRegex(staying, r"(?s)^Topic\schanged since.*1 row.*title\sAda Okafor")
        if picture := os.environ.get("PICTURE"):
            self.browser.save_screenshot(picture)
        self.find("//input[@value='Undo the rest']").click()
        self.assertEqual(Reply.objects.count(), 0)
        self.find("//input[@name='confirm'][@value='partial']").click()
        self.assertEqual(self.confirm(), "Done, with 4 changes.")
        topic.refresh_from_db()
        self.assertEqual((topic.title, topic.options["pinned"], topic.reply_count), ("Picnic in May", True, 3))

    def test_an_admin_reads_the_changes_undoes_a_deletion_and_restores_a_version(self):
        User.objects.create_superuser("grace", password="secret", first_name="Grace", last_name="Miller")
        ada = User.objects.create_superuser("ada", first_name="Ada", last_name="Okafor")
        topic = Topic.objects.create(pk=42, title="Meetup on Friday")
        self.client.force_login(ada)
        self.client.post("/topics/42/reply", {"body": "I will bring a cake."})
        self.client.post("/admin/forum/topic/42/change/", {"title": "Meetup on Saturday"})
        self.visit("42/delete/")
        self.sign_in()
        self.find("//input[starts-with(@value, 'Yes')]").click()

        self.find("//a[.='Recent changes']").click()
        self.assertIn("I will bring a cake.", self.find("//section[header/strong='Grace Miller']").text)
        self.assertIn("Meetup on Friday → Meetup on Saturday", self.find("//section[header/strong='Ada Okafor']").text)

        self.find("//a[.='Ada Okafor']").click()
        self.find("//input[@name='person'][@value='ada']")
        self.find("//option[.='Replies (forum)']").click()
        self.find("//input[@value='Filter']").click()
        self.find("//option[@selected][.='Replies (forum)']")
        self.assertEqual(self.find("//section//th").text, "Reply “I will bring a cake.” added")

        self.visit("")
        self.find("//a[.='Deleted topics']").click()
        self.find("//button[.='Undo']").click()
        self.find("//th[.='Topic “Meetup on Saturday” will be added']")
        self.assertFalse(Topic.objects.exists())
        self.assertEqual(self.confirm(), "Done, with 2 changes.")
        self.visit("log/deleted/")
        self.assertNotIn("Meetup", self.find("//main").text)

        self.visit("42/history/")
        self.assertIn("Changed Title.", self.find("//table[@class='log-edits']//tr[th='Ada Okafor']").text)
        self.find("//tr[.//ins='Meetup on Friday']//button").click()
        self.assertEqual(self.confirm(), "Done, with 1 change.")
        topic.refresh_from_db()
        self.assertEqual((topic.title, topic.reply_count), ("Meetup on Friday", 1))

        Topic.objects.update(title="<img src=x> & <b>bold</b>")
        self.visit("log/recent/")
        self.assertEqual(self.find("//ins").text, "<img src=x> & <b>bold</b>")

        phone = {"width": 375, "height": 700, "deviceScaleFactor": 1, "mobile": True}
        self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", phone)
        self.visit("42/history/")
        self.assertGreater(self.find("//td[.//ins]").size["width"], 300, "values get the whole width of a phone")
        self.assertEqual(self.browser.execute_script("return document.documentElement.scrollWidth"), phone["width"])
        self.find("//a[.='‹ Back to this topic']").click()
        self.find("//h1[.='Change topic']")

    def test_the_pages_work_on_a_desktop_and_on_a_phone(self):
        User.objects.create_superuser("grace", password="secret")
        ada = User.objects.create_user("ada", first_name="Ada", last_name="Okafor")
        self.visit("")
        self.sign_in()
        self.find("//a[.='Recent changes']")
        for width in (1200, 375):
            screen = {"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": width < 500}
            self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", screen)
            self.undo_a_large_request(ada, width)

    def undo_a_large_request(self, ada, width):
        topic = Topic.objects.create(title="Picnic")
        bodies = ["We meet at noon by the lake.\n" * 40, *(f"Reply {number}" for number in range(60))]
        long, *others = Reply.objects.bulk_create(Reply(topic=topic, author=ada, body=body) for body in bodies)
        with acting(ada) as context:
            Topic.objects.filter(pk=topic.pk).update(title="Closed")
            for reply in others:
                reply.delete()
            Reply.objects.filter(pk=long.pk).update(body="Buy cheap watches!\n" * 40)

        self.visit("log/recent/?model=forum_reply")
        self.find("//a[.='Ada Okafor']").click()
        self.find("//input[@name='person'][@value='ada']")
        self.find("//option[@selected][.='Replies (forum)']")
        self.find("//input[@name='person']").clear()
        self.find("//input[@name='person']").send_keys("Ada Okafor\n")
        self.find("//input[@name='person'][@value='Ada Okafor']")
        request = f"//section[header/code='{context}']"
        self.assertEqual(self.find(f"{request}//summary").text, "58 more changes")
        self.check_layout("recent", width)

        self.find(f"{request}//button[.='Undo']").click()
        self.find("//a[.='‹ Back to the changes']").click()
        self.find("//input[@name='person'][@value='Ada Okafor']")
        self.find(f"{request}//button[.='Undo']").click()
        self.assertLess(self.find("//*[@name='confirmed']").rect["y"], 800, "Confirm needs no scrolling")
        new_text = self.find("//ins[contains(., 'We meet')]")
        box = new_text.find_element(By.XPATH, "..").rect
        self.assertLess(new_text.rect["y"] + 100, box["y"] + box["height"], "the new text is not hidden below the old one")
        self.check_layout("preview", width)

        Topic.objects.filter(pk=topic.pk).update(title="Picnic in May")
        self.find("//*[@name='confirmed']").click()
        self.assertIn("somebody has changed these rows after the preview", self.find("//*[@class='errornote']").text)
        self.check_layout("conflict", width)

        # The first click's request is on its way when the browser sends the second, and its response is never shown.
        self.find("//input[@value='partial']").click()
        button = self.find("//*[@name='confirmed']")
        self.browser.execute_script("""
            const form = arguments[0].form;
            fetch(form.action, {method: "POST", body: new FormData(form, arguments[0]), keepalive: true, redirect: "manual"});
            arguments[0].click()""", button)
        self.assertIn("Done, with 61 changes.", self.find("//*[@class='success']").text)
        self.assertEqual(topic.reply_set.count(), 61)
        self.check_layout("done", width)

    def check_layout(self, name, width):
        """SCREENSHOTS names a folder for a picture of each page."""
        WebDriverWait(self.browser, 30).until(lambda browser: browser.execute_script("return document.readyState") == "complete")
        self.assertLessEqual(self.browser.execute_script("return document.documentElement.scrollWidth"), width, name)
        if folder := os.environ.get("SCREENSHOTS"):
            self.browser.save_screenshot(Path(folder, f"{name}-{width}.png"))
