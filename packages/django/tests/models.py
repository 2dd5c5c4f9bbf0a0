import django
from django.db import models


class Note(models.Model):
    text = models.TextField()
    document = models.JSONField(null=True)

    def __str__(self):
        return self.text


class Label(models.Model):
    note = models.ForeignKey(Note, models.CASCADE, null=True)

    class Meta:
        db_table = "Odd Label"

    def __str__(self):
        return f"on {self.note.text}"


class Draft(models.Model):
    slug = models.TextField(primary_key=True)
    label = models.ForeignKey(Label, models.DO_NOTHING, null=True)
    author = models.ForeignKey("auth.User", models.CASCADE, null=True)
    editor = models.ForeignKey("auth.User", models.CASCADE, null=True, to_field="username", related_name="+")
    saved = models.DateTimeField(auto_now=True)
    modified = models.DateField(null=True, db_column="lastModifiedOn")
    lock_version = models.IntegerField(default=0)
    updated = models.BooleanField(default=False)
    due_on = models.DateField(null=True)


class Page(models.Model):
    title = models.TextField()
    note = models.ForeignKey(Note, models.CASCADE, null=True)
    place = models.ForeignKey("Place", models.SET_NULL, null=True)
    updated_by = models.ForeignKey("auth.User", models.SET_NULL, null=True)


class Paragraph(models.Model):
    page = models.ForeignKey(Page, models.CASCADE)

    class Meta:
        db_table = "Page Paragraph"


class Place(models.Model):
    name = models.TextField()


class Cafe(Place):
    seats = models.IntegerField(default=0)


class Member(models.Model):
    name = models.TextField()
    friends = models.ManyToManyField("self", blank=True)


class Ticket(models.Model):
    state = models.TextField(default="open")
    view_count = models.IntegerField(default=0)
    secret_key = models.TextField(default="unguessable")
    modified = models.DateTimeField(auto_now=True)


class Comment(models.Model):
    ticket = models.ForeignKey(Ticket, models.CASCADE)


class Revision(models.Model):
    ticket = models.ForeignKey(Ticket, models.CASCADE)


if django.VERSION >= (5, 2):

    class Seat(models.Model):
        pk = models.CompositePrimaryKey("row", "day")
        row = models.TextField()
        day = models.DateField()
        guest = models.TextField()

        def __str__(self):
            return self.guest
