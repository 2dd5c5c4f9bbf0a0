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


class Place(models.Model):
    name = models.TextField()


class Cafe(Place):
    seats = models.IntegerField(default=0)


class Member(models.Model):
    name = models.TextField()
    friends = models.ManyToManyField("self", blank=True)
