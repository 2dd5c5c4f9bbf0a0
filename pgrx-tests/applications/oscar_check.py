"""Exports and erases one of two customers of django-oscar, and searches a dump for the markers of both."""

import re
import subprocess
from decimal import Decimal
from pathlib import Path
from typing import Any

from django.apps import apps
from django.contrib.auth.models import User
from django.db import connection, transaction
from django_community_core import acting, erase_person, export_person, revert_changes
from oscar.test import factories
from report import Report, sql

MOST_LINES = 20
QUESTIONS = "SELECT check_name, detail FROM community_core.status() WHERE level <> 'ok'"


def objects(model: str) -> Any:
    return apps.get_model(model).objects


def add_customer(name: str, product: Any, country: Any) -> User:
    """Gives a customer rows all over the shop. Each text is a marker, such as `ines_review_mark`."""

    def mark(place: str) -> str:
        return f"{name}_{place}_mark"

    user = User.objects.create_user(mark("login"), mark("oldmail") + "@example.org", "secret", last_name=mark("name"))
    user.email = mark("mail") + "@example.org"
    user.save()
    address = user.addresses.create(line1=mark("oldhome"), country=country)
    address.line1 = mark("home")
    address.save()
    user.addresses.create(line1=mark("deletedhome"), country=country).delete()
    shipping = objects("order.ShippingAddress").create(line1=mark("oldshipping"), country=country)
    billing = objects("order.BillingAddress").create(line1=mark("billing"), country=country)
    basket = factories.create_basket(empty=True)
    basket.owner = user
    basket.save()
    basket.add_product(product, options=[{"option": objects("catalogue.Option").get(), "value": mark("engraving")}])
    order = factories.create_order(user=user, basket=basket, shipping_address=shipping, billing_address=billing)
    shipping.line1 = mark("shipping")
    shipping.save()
    order.notes.create(user=User.objects.get(username="clerk"), message=mark("note"))
    source = order.sources.create(source_type=objects("payment.SourceType").get(), label=mark("payment"))
    source.debit(Decimal(10), reference=mark("debit"))
    user.bankcards.create(name=mark("card"), number="4111111111111111", expiry_date="2999-01-01")
    review = product.reviews.create(user=user, score=4, title="Good", body=mark("oldreview"))
    review.body = mark("review")
    review.save()
    user.wishlists.create(name=mark("wishlist")).lines.create(product=product, title=mark("wish"))
    user.alerts.create(product=product, email=mark("alert") + "@example.org")
    user.emails.create(subject="Your order", body_text=mark("letter"))
    user.notifications.create(subject=mark("notification"))
    objects("analytics.UserSearch").create(user=user, query=mark("search"))
    return user


@transaction.atomic
def anonymise(user: User) -> None:
    """Blanks the rows that a shop must keep, and deletes the others."""
    User.objects.filter(pk=user.pk).update(username="deleted", email="", last_name="", is_active=False)
    for model in ("order.ShippingAddress", "order.BillingAddress"):
        objects(model).filter(order__user=user).update(line1="", search_text="")
    objects("order.OrderNote").filter(order__user=user).update(message="")
    objects("order.LineAttribute").filter(line__order__user=user).update(value="")
    objects("payment.Source").filter(order__user=user).update(label="")
    objects("payment.Transaction").filter(source__order__user=user).update(reference="")
    user.reviews.update(body="")
    for rows in (user.addresses, user.baskets, user.bankcards, user.wishlists, user.alerts, user.emails, user.notifications, user.usersearch_set):
        rows.all().delete()


def markers(name: str, text: str) -> set[str]:
    return set(re.findall(rf"{name}_([a-z]+)_mark", text))


def dump(*options: str) -> str:
    return subprocess.run(["pg_dump", *options], check=True, stdout=subprocess.PIPE, text=True).stdout


def answer_doctor() -> None:
    with connection.cursor() as cursor:
        cursor.execute(Path(__file__).with_name("oscar_answers.sql").read_text())
        cursor.execute("CALL community_core.maintain()")


def main(variant: str) -> None:
    report = Report()
    sql("SELECT community_core.audit_tables(skip => '{django_session}')")
    sql("SELECT community_core.declare_people('auth_user')")
    sql("SELECT community_core.set_option('auth_user', 'is_actor', 'on')")
    lines = str(sql("SELECT hint FROM community_core.status() WHERE check_name = 'personal_data'")).count(", NULL, ")
    report.expect_none(f"the statement has {lines} lines, and at most {MOST_LINES}", lines > MOST_LINES)
    answer_doctor()
    report.expect_none("status() is quiet after one round of answers", sql(QUESTIONS))

    User.objects.create_user("clerk")
    objects("catalogue.Option").create(name="Engraving")
    objects("payment.SourceType").create(name="Card")
    product = factories.create_product(price=Decimal(10), num_in_stock=10)
    country = factories.CountryFactory()
    ines = add_customer("ines", product, country)
    add_customer("tomas", product, country)
    person = ines.pk

    with acting(User.objects.get(username="clerk")) as request:
        ines.wishlists.all().delete()
        ines.reviews.update(title="Removed")
    revert_changes(apps.get_model("wishlists.WishList"), context=request)
    report.expect_none("a clerk's request is reverted", not ines.wishlists.filter(lines__product=product) or ines.reviews.get().title != "Good")

    live = markers("ines", dump("--schema=public"))
    logged = dump("--exclude-schema=public")
    report.expect_none("the log has her present and former values", (live | {"oldmail", "deletedhome"}) - markers("ines", logged))
    export = str(export_person(ines))
    report.expect_none(f"the export has all {len(live)} of her markers", live - markers("ines", export))
    report.expect_none("the export has none of his, and no password", markers("tomas", export) or ines.password in export)

    if variant == "delete":
        ines.delete()
    else:
        anonymise(ines)
    erase_person(User, person)
    left = dump("--exclude-schema=public")
    report.expect_none("no marker of hers is only in the log", markers("ines", left) - markers("ines", dump("--schema=public")))
    his_entries = [line for line in logged.splitlines() if markers("tomas", line)]
    report.expect_none(f"his {len(his_entries)} entries are unchanged", set(his_entries) - set(left.splitlines()))
    report.finish()
