import os
import shutil

from django.contrib.auth.models import User
from django.contrib.staticfiles.testing import StaticLiveServerTestCase
from django.test import TestCase, TransactionTestCase
from selenium import webdriver
from selenium.webdriver.common.by import By

from .community import sql
from .models import Reply, Topic

HISTORY = "SELECT entry, operation, actor FROM community_core.audit_history(%s, %s)"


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


class Committed(TransactionTestCase):
    fixtures = ("forum",)

    def test_the_actor_is_the_user_of_the_request_and_ends_with_it(self):
        self.client.force_login(User.objects.get(pk=1))
        reply = self.client.post("/topics/1/reply", {"body": "Hi"}).content.decode()
        Reply.objects.filter(pk=reply).update(body="Hello")
        history = [entry[1:] for entry in sql(HISTORY, "forum_reply", reply)]
        self.assertEqual(history[-2:], [("INSERT", "1"), ("UPDATE", None)])

    def test_a_refused_undo_shows_its_reason(self):
        for title in ("Second", "Third"):
            Topic.objects.update(title=title)
        self.client.force_login(User.objects.get(pk=2))
        entry = sql(HISTORY, "forum_topic", "1")[-2][0]
        page = self.client.post("/admin/forum/topic/1/history/", {"entry": entry}, follow=True)
        self.assertEqual([message.level_tag for message in page.context["messages"]], ["error"])
        self.assertEqual(Topic.objects.get().title, "Third")

    def test_a_deleted_user_leaves_nothing(self):
        self.client.force_login(User.objects.get(pk=1))
        self.client.post("/topics/1/reply", {"body": "Write to ada@example.org"})
        User.objects.get(pk=1).delete()
        sql("SELECT community_core.erase_audit_actor(%s)", "1")
        left = sql("SELECT * FROM community_core.verify_erasure(%s, %s, %s)",
                   "auth_user", "1", ["ada@example.org"])
        self.assertEqual(left, [])
        self.assertEqual(Topic.objects.get().reply_count, 1)
        self.assertEqual(sql("SELECT * FROM community_core.verify_audit()"), [])


class InChromium(StaticLiveServerTestCase):
    def setUp(self):
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        for flag in ("headless", "disable-gpu", "disable-background-networking", "disable-component-update",
                     "disable-sync", "no-first-run", "window-size=1200,660"):
            options.add_argument(f"--{flag}")
        if os.geteuid() == 0:
            options.add_argument("--no-sandbox")
        self.browser = webdriver.Chrome(options, webdriver.ChromeService(shutil.which("chromedriver")))
        self.addCleanup(self.browser.quit)
        self.browser.implicitly_wait(60)

    def find(self, xpath):
        return self.browser.find_element(By.XPATH, xpath)

    def test_the_undo_button_brings_back_a_topic_with_its_replies(self):
        staff = User.objects.create_superuser("staff", password="secret")
        topic = Topic.objects.create(pk=42, title="Hello")
        Reply.objects.bulk_create(Reply(topic=topic, author=staff, body=body) for body in ("One", "Two"))
        self.browser.get(f"{self.live_server_url}/admin/forum/topic/42/delete/")
        self.find("//*[@name='username']").send_keys("staff")
        self.find("//*[@name='password']").send_keys("secret\n")
        self.find("//input[starts-with(@value, 'Yes')]").click()
        undo = self.find(f"//tr[td='DELETE'][td='{staff.pk}']//button")
        self.assertFalse(Reply.objects.exists())
        undo.click()
        self.assertEqual(self.find("//*[@class='success']").text, "Undone in 3 rows.")
        self.assertEqual((Topic.objects.get().reply_count, Reply.objects.count()), (2, 2))
        if picture := os.environ.get("PICTURE"):
            self.browser.save_screenshot(picture)
