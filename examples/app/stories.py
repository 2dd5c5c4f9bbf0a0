#!/usr/bin/env python3
"""Plays each story of the app by clicking in headless Chromium, and takes the pictures of the documentation.

usage: stories.py http://127.0.0.1:8000 [FOLDER]        pictures go to FOLDER
It speaks WebDriver to Debian's chromedriver. Pictures need pdftocairo, from poppler-utils.
"""
import base64
import json
import os
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from pathlib import Path

APP, FOLDER = sys.argv[1].rstrip("/"), Path(sys.argv[2]) if len(sys.argv) > 2 else None
ELEMENT = "element-6066-11e4-a52e-4f735466cecf"


class Browser:
    """One window of Chromium, as one person."""

    def __init__(self, driver, width=1280, height=900, dark=False):
        arguments = ["--headless", "--disable-gpu", "--disable-background-networking", "--disable-component-update",
                     "--disable-sync", "--no-first-run", f"--window-size={width},{height}"]
        if os.geteuid() == 0:
            arguments.append("--no-sandbox")
        if dark:
            arguments.append("--blink-settings=preferredColorScheme=0")
        self.session, self.width, self.height = driver, width, height
        options = {"browserName": "chrome", "goog:chromeOptions": {"args": arguments}}
        self.session += "/session/" + self.call("", {"capabilities": {"alwaysMatch": options}}, "/session")["sessionId"]

    def call(self, path, data=None, whole=None, method=None):
        request = urllib.request.Request(self.session + (whole or path), method=method,
                                         data=None if data is None else json.dumps(data).encode())
        try:
            with urllib.request.urlopen(request, timeout=60) as answer:
                return json.load(answer)["value"]
        except urllib.error.HTTPError as error:
            raise AssertionError(json.load(error)["value"]["message"]) from None

    def open(self, path):
        self.call("/url", {"url": APP + path})

    def find(self, xpath):
        return self.call("/element", {"using": "xpath", "value": xpath})[ELEMENT]

    def click(self, xpath):
        """Clicks, and waits until the next page has loaded."""
        self.script("window.isOldPage = true")
        try:
            self.call(f"/element/{self.find(xpath)}/click", {})
        except AssertionError as error:  # A live part replaced the element between the two calls.
            if "stale element" not in str(error):
                raise
            self.call(f"/element/{self.find(xpath)}/click", {})
        self.until(lambda: self.script("return !window.isOldPage && document.readyState == 'complete'"), xpath)

    def send_twice(self, name: str) -> None:
        """Sends a button's form twice at once, as a double click can without JavaScript, and reloads the page."""
        statuses = self.script(f"""
            const form = [...document.querySelectorAll("button")].find((button) => button.innerText == "{name}").form;
            const send = () => fetch(form.action, {{method: "POST", body: new URLSearchParams(new FormData(form))}});
            return Promise.all([send(), send()]).then((answers) => answers.map((answer) => answer.status))""")
        assert statuses == [200, 200], f"{name}: {statuses}"
        self.call("/refresh", {})

    def double_click(self, name: str) -> None:
        """Clicks a button twice with the mouse, and waits until the next page has loaded."""
        self.script("window.isOldPage = true")
        move = {"type": "pointerMove", "origin": {ELEMENT: self.find(f"//button[normalize-space()='{name}']")}, "x": 0, "y": 0}
        click = [{"type": "pointerDown", "button": 0}, {"type": "pointerUp", "button": 0}]
        self.call("/actions", {"actions": [{"type": "pointer", "id": "mouse", "actions": [move, *click, *click]}]})
        self.until(lambda: self.script("return !window.isOldPage && document.readyState == 'complete'"), name)

    def press(self, name):
        self.click(f"//button[normalize-space()='{name}']")

    def write(self, field, text):
        self.call(f"/element/{self.find(f'//*[@name={field!r}]')}/value", {"text": text})

    def script(self, code):
        return self.call("/execute/sync", {"script": code, "args": []})

    def text(self):
        return self.script("return document.body.innerText")

    def until(self, condition, what):
        for _ in range(300):
            if condition():
                return
            time.sleep(0.1)
        raise AssertionError(f"{what}: still not so after 30 seconds; the page says:\n{self.text()}")

    def sees(self, words):
        self.until(lambda: words in self.text(), f"expected “{words}”")

    def picture(self, name):
        if FOLDER:
            FOLDER.mkdir(parents=True, exist_ok=True)
            # Printed and converted: an SVG is sharp on every screen, and Git shows its changes.
            page = {"width": self.width / 37.8, "height": self.height / 37.8}
            margins = dict.fromkeys(("top", "bottom", "left", "right"), 0)
            printed = self.call("/print", {"background": True, "page": page, "margin": margins, "pageRanges": ["1"]})
            subprocess.run(["pdftocairo", "-svg", "-", FOLDER / f"{name}.svg"], input=base64.b64decode(printed), check=True)

    def close(self):
        self.call("", method="DELETE")


def founders_see_a_withdrawn_score_leave(one, other):
    one.open("/")
    one.click("//a[.='Ada Okafor']")
    one.write("title", "We are hiring")
    one.write("content", "A second engineer, in Lisbon or anywhere.")
    one.press("Publish")
    one.sees("We are hiring")
    for words in ("Lower quartile", "Upper quartile", "All counts are rounded down"):
        one.sees(words)
    assert one.script("return document.querySelectorAll('#histogram .mine').length") == 1, "one bar has Ada's score"
    one.picture("founders")
    bars = "return document.querySelector('[data-live]').innerText"
    other.open("/ben/founders")
    before = other.script(bars)
    one.press("Withdraw my score")
    one.sees("Your score counts in none of these figures.")
    other.until(lambda: other.script(bars) != before, "the bars in the other window change")


def spaces_answer_a_question(one, other):
    one.open("/chiara/spaces")
    one.write("title", "Which settings matter on a small server?")
    one.write("body", "Two cores and four gigabytes.")
    one.press("Ask")
    other.open("/ben/spaces")
    other.click("//a[contains(., 'Which settings matter')]")
    other.write("body", "Start with shared_buffers and work_mem, then measure.")
    other.press("Answer")
    assert "Vote up" not in other.text(), "nobody can vote for their own answer"
    one.click("//a[contains(., 'Which settings matter')]")
    one.press("Vote up")
    one.sees("1 vote")
    one.press("Accept")
    one.sees("accepted")
    one.open("/chiara/spaces")
    one.write("search", "boolean index")
    one.press("Search")
    one.sees("boolean column")
    assert "Which settings matter" not in one.text()
    other.open("/ben/spaces/reports")
    other.sees("This was asked before")
    other.double_click("Dismiss")
    other.sees("dismissed")


def linkup_exchanges_contacts_when_both_say_yes(one, other):
    one.open("/dev/linkup")
    one.press("Accept")
    one.sees("accepted")
    one.open("/ben/linkup")
    other.open("/chiara/linkup")
    one.click("//article[h2='Chiara']//button")
    one.sees("You said yes.")
    assert "+351" not in one.text()
    other.click("//article[h2='Ben']//button")
    other.sees("+351")


def tenancy_names_the_entry_that_a_superuser_changed(one, other):
    one.open("/ada/tenancy")
    one.write("amount", "0")
    one.press("Add revenue")
    one.sees("SQL of your last action")
    one.press("Verify")
    one.sees("Every entry is as it was written.")
    one.press("Tamper as a superuser")
    one.press("Verify")
    one.until(lambda: one.script("return document.querySelector('#faults.bad') !== null"), "the verifier names the entry")
    assert one.script("return document.querySelectorAll('ol .bad').length") == 1, "one entry of the list is marked"
    one.picture("tenancy")
    other.open("/esi/tenancy")
    other.sees("You belong to no organization")


def a_form_that_is_sent_twice_is_saved_once_with_its_line_breaks(one: Browser, other: Browser) -> None:
    one.open("/ben/founders")
    one.write("title", "Office hours")
    one.write("content", "Monday at ten\nFriday at two")
    one.send_twice("Publish")
    assert one.text().count("Monday at ten\nFriday at two") == 1
    one.open("/ben/spaces")
    one.write("title", "How often should a small table be vacuumed?")
    one.send_twice("Ask")
    assert one.text().count("How often should a small table") == 1
    one.click("//a[contains(., 'How often should a small table')]")
    one.write("body", "Leave it to autovacuum.\nThen measure.")
    one.send_twice("Answer")
    assert one.text().count("Leave it to autovacuum.\nThen measure.") == 1
    one.open("/ada/tenancy")
    one.script("document.querySelector('[name=amount]').value = 1234567.89")
    one.send_twice("Add revenue")
    assert one.text().count("revenue 1234567.89") == 1


def an_unknown_address_gets_a_page(one: Browser, other: Browser) -> None:
    for address in ("/ada/spaces/42", "/ada/tenancy?verify=maybe", "/ada/nothing", "/nobody/status", "/ada/spaces/vote"):
        one.open(address)
        one.sees("There is no such page.")


def status_is_a_page(one, other):
    one.open("/ada/status")
    one.sees("extension")
    assert one.script("return document.querySelector('pre#doctor').innerText"), "the page has the report of doctor()"


def a_member_downloads_her_data_and_leaves(one: Browser, other: Browser) -> None:
    one.open("/chiara/account")
    name = one.script("return document.querySelector('header strong').innerText")
    one.open("/chiara/spaces")
    one.write("title", "Who wants my old server?")
    one.write("body", f"Ask {name} before Friday.")
    one.press("Ask")
    one.click("//a[.='Account']")
    with tempfile.TemporaryDirectory() as folder:
        one.call("/goog/cdp/execute", {"cmd": "Browser.setDownloadBehavior", "params": {"behavior": "allow", "downloadPath": folder}})
        one.call("/element/" + one.find("//a[.='Download my data']") + "/click", {})
        file = Path(folder) / "my-data.json"
        one.until(lambda: file.exists() and file.stat().st_size > 0, "the download arrives")
        data = json.loads(file.read_text(encoding="utf-8"))
    assert [account["raw_user_meta_data"]["full_name"] for account in data["auth.users"]] == [name]
    assert f"Ask {name} before Friday." in [post["body"] for post in data["spaces.posts"]]
    one.call("/element/" + one.find("//*[@name='sure']") + "/click", {})
    one.press("Delete my account")
    one.sees("Who are you?")
    assert name not in one.text()
    one.open("/chiara/account")
    one.sees("There is no such page.")
    other.open("/ben/spaces")
    other.click("//a[contains(., 'Who wants my old server')]")
    other.sees("Ask … before Friday.")
    assert name not in other.text()


def pages_fit_a_phone(driver):
    phone = Browser(driver, 390, 800, dark=True)
    for page in ("/", "/ada/founders", "/ada/spaces", "/ada/linkup", "/ada/tenancy", "/ada/account", "/ada/status"):
        phone.open(page)
        assert phone.script("return document.documentElement.scrollWidth <= window.innerWidth"), f"{page} is too wide"
    assert phone.script("return doctor.scrollWidth <= doctor.clientWidth"), "the report of doctor() is too wide"
    phone.open("/ada/tenancy")
    lines = phone.script("""return [...document.querySelectorAll("td.number")].map((cell) => {
        const text = new Range();
        text.selectNodeContents(cell);
        return text.getClientRects().length;
    })""")
    assert set(lines) == {1}, "each amount stays on one line"
    phone.close()


log = subprocess.Popen(["chromedriver", "--port=0"], stdout=subprocess.PIPE, text=True)
try:
    line = next(line for line in log.stdout if "started successfully on port" in line)
    address = "http://127.0.0.1:" + line.rstrip(".\n ").rsplit(" ", 1)[1]
    browsers = Browser(address), Browser(address)
    for story in (founders_see_a_withdrawn_score_leave, spaces_answer_a_question, linkup_exchanges_contacts_when_both_say_yes,
                  tenancy_names_the_entry_that_a_superuser_changed, a_form_that_is_sent_twice_is_saved_once_with_its_line_breaks,
                  an_unknown_address_gets_a_page, status_is_a_page, a_member_downloads_her_data_and_leaves):
        story(*browsers)
        print("ok", story.__name__, flush=True)
    for browser in browsers:
        browser.close()
    pages_fit_a_phone(address)
    print("ok pages_fit_a_phone")
finally:
    log.terminate()
