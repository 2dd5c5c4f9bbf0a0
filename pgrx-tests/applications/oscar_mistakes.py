"""Makes mistakes in a shop of django-oscar, reverts each by one call, and compares the recorded columns of all tables."""

from collections.abc import Callable
from decimal import Decimal
from typing import Any
from uuid import uuid4

from django.contrib.auth.models import User
from django.db import DatabaseError
from django.db.models import F
from django_community_core import acting
from oscar.apps.catalogue.categories import create_from_breadcrumbs
from oscar.test import factories
from oscar_check import add_customer, objects
from report import Report, Tables, rows, sql

REVERT = "SELECT count(*) FROM community_core.revert_changes('public_audit.audit_log', context => %s, confirm => %s::text[])"
ASKED = """
SELECT DISTINCT confirm_with FROM community_core.revert_changes('public_audit.audit_log', context => %s, dry_run => true)
WHERE confirm_with IS NOT NULL ORDER BY 1"""
# The only questions that have a true reason. The log excludes the customer's password.
QUESTIONS = {"delete a customer": ["inexact public.auth_user"]}


def fill_shop() -> None:
    objects("catalogue.Option").create(name="Engraving")
    objects("payment.SourceType").create(name="Card")
    country = factories.CountryFactory()
    for name, path in (("ines", "Books > Crime"), ("tomas", "Books > Poetry"), ("ravi", "Games > Cards")):
        product = factories.create_product(title=path, price=Decimal(10), num_in_stock=10, attributes={"colour": "red"})
        product.categories.add(create_from_breadcrumbs(path))
        add_customer(name, product, country)
    factories.create_voucher()
    factories.RangeFactory(products=list(objects("catalogue.Product").all()))


def first(model: str) -> Any:
    return objects(model).order_by("pk").first()


def edit(model: str, **values: object) -> None:
    row = first(model)
    for name, value in values.items():
        setattr(row, name, value)
    row.save()


def cancel_order() -> None:
    order = first("order.Order")
    order.pipeline = {order.status: ("Cancelled",)}
    order.set_status("Cancelled")
    for line in order.lines.all():
        line.stockrecord.cancel_allocation(line.quantity)


def import_products() -> None:
    for number in range(5):
        product = factories.create_product(upc=f"import {number}", price=Decimal(1), num_in_stock=1)
        product.categories.add(create_from_breadcrumbs("Imported > Lamps"))


def change_attribute() -> None:
    product = first("catalogue.Product")
    product.attr.colour = "blue"
    product.save()


MISTAKES: dict[str, Callable[[], object]] = {
    "divide all prices by 100": lambda: objects("partner.StockRecord").update(price=F("price") / 100),
    "rename and hide a product": lambda: edit("catalogue.Product", title="Test", is_public=False),
    "change an attribute": change_attribute,
    "delete a product that was ordered": lambda: first("catalogue.Product").delete(),
    "import products with new categories": import_products,
    "delete a branch of the categories": lambda: first("catalogue.Category").delete(),
    "move a category": lambda: objects("catalogue.Category").get(name="Cards").move(first("catalogue.Category"), "first-child"),
    "delete a partner with its stock": lambda: first("partner.Partner").delete(),
    "cancel an order": cancel_order,
    "delete an order": lambda: first("order.Order").delete(),
    "refund the wrong payment": lambda: first("payment.Source").refund(Decimal(10)),
    "delete a voucher": lambda: first("voucher.Voucher").delete(),
    "suspend an offer": lambda: first("offer.ConditionalOffer").suspend(),
    "delete all ranges with their offers": lambda: objects("offer.Range").all().delete(),
    "delete a review": lambda: first("reviews.ProductReview").delete(),
    "empty a basket": lambda: objects("basket.Basket").filter(lines__isnull=False).first().flush(),
    "delete a wish list": lambda: first("wishlists.WishList").delete(),
    "deactivate all users": lambda: User.objects.update(is_active=False),
    "delete a customer": lambda: User.objects.get(username="ines_login_mark").delete(),
}


def check_revert(report: Report, tables: Tables, clerk: User, name: str) -> None:
    before = rows(tables)
    context = str(uuid4())
    with acting(clerk, context):
        MISTAKES[name]()
    changed = {table for table, _ in before ^ rows(tables)}
    try:
        asked = [item for (item,) in sql(ASKED, context)]
        sql(REVERT, context, QUESTIONS.get(name, []))
    except DatabaseError as error:
        report.expect_none(f"revert: {name}", error)
    else:
        if name in QUESTIONS:
            report.expect_none(f"ask: {name}", set(asked) ^ set(QUESTIONS[name]))
        report.expect_none(f"revert: {name} (tables: {len(changed)})", sorted(before ^ rows(tables)) if changed else "nothing had changed")


def main(_variant: str) -> None:
    tables = dict(sql("SELECT table_name, excluded FROM community_core.audit_tables() WHERE recorded"))
    clerk = User.objects.create_user("clerk")
    fill_shop()
    report = Report()
    for name in MISTAKES:
        check_revert(report, tables, clerk, name)
    report.finish()
