#!/usr/bin/env python3
"""Checks an export of a community_core audit log without a database.

    psql -XAtc "SELECT community_core.export_audit('founders.consent_audit_log')" > log.jsonl
    python3 verify_export.py log.jsonl [--checkpoint checkpoint.txt [--partial]] [--show]

Prints a line for each fault, as verify_audit does: chain, number, entry, kind and detail, separated by tabs. The exit
status is 0 when there is none, 1 when there is one, and 2 when a file is empty or cannot be read.

A summary of erasures, cuts and gaps goes to standard error. --show prints the entries in plain text.

Needs Python 3.8 or later and nothing else. It shares no code with the extension:
docs/details/audit-format.md describes the format.
"""

import argparse
import array
import datetime
import decimal
import hashlib
import io
import ipaddress
import json
import re
import struct
import sys
import uuid

START = bytes(32)
UNDATED = -2**63
NOTES = "~notes"
EPOCH = datetime.datetime(2000, 1, 1, tzinfo=datetime.timezone.utc)
LANE = re.compile(r"~lane ([1-9]|[1-5][0-9]|6[0-4]) of (.*)", re.DOTALL)
ID = "[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}"
# A string that is an id, and no key of an object.
ID_VALUE = re.compile(r'(?<!\\)"(%s)"(?!\s*:)' % ID)
# What COPY makes of a line: in CSV, of a header, of an escaped quote, and of a line break.
COPIED = re.compile(r'^"\{""|^(export_audit|audit_checkpoint)\w*$|(?<!\\)\\\\"|\}\\n')
COPY_CAUSE = "the file seems to have been saved with COPY or as CSV, which changes its text; save it again with psql -XAtc"


def sha256(*parts):
    return hashlib.sha256(b"".join(parts)).digest()


def hash_of(parts):
    """What PostgreSQL computes as sha256(array_send(parts::bytea[]))."""
    sized = [struct.pack(">I", len(part)) + part for part in parts]
    return sha256(struct.pack(">5I", 1, 0, 17, len(parts), 1), *sized)


def link(previous, chain, seal):
    written_at = b"" if seal["written_at"] is None else struct.pack(">q", seal["written_at"])
    digest = bytes.fromhex(seal["digest"])
    return hash_of([previous, chain.encode(), struct.pack(">q", seal["sequence"]), written_at, digest])


def commit(secret, value):
    return sha256(bytes.fromhex(secret["salt"]), value)


def is_sound(secret):
    """A salt has 16 bytes. With any other length, bytes could move between the salt and the value unnoticed."""
    if "salt" in secret:
        return is_hex(secret["salt"]) and len(secret["salt"]) == 32 and "person" in secret
    return secret.get("inside") or is_hex(secret.get("commitment", ""))


def hide(text, secret):
    """Puts the pseudonym that an erasure would write in the place of the person's id."""
    person = secret["person"]
    pseudonym = "erased " + commit(secret, person.encode()).hex()[:32]
    return ID_VALUE.sub(
        lambda found: '"%s"' % pseudonym if found[1].lower() == person else found[0], text.replace(pseudonym, "\0"))


def digest(types, values, secrets):
    parts = []
    for name in sorted(types, key=str.encode):
        own = [secret for secret in secrets if secret["column"] == name]
        whole = next((secret for secret in own if not secret.get("inside")), None)
        if name not in values:
            if whole and "commitment" in whole:
                parts.append(name.encode() + b"\x01" + bytes.fromhex(whole["commitment"]))
            else:
                parts.append(name.encode() + b"\x02")
            continue
        value = values[name]
        if types[name] in ("json", "jsonb"):
            start = 1 if types[name] == "jsonb" else 0
            text = value[start:].decode(errors="surrogateescape")
            for secret in own:
                if secret.get("inside") and "salt" in secret:
                    text = hide(text, secret)
            value = value[:start] + text.encode(errors="surrogateescape")
        if whole and "salt" in whole:
            parts.append(name.encode() + b"\x01" + commit(whole, value))
        else:
            parts.append(name.encode() + b"\x00" + value)
    return hash_of(parts)


def typed(plain, types):
    """Returns the digest that also covers the types. Entries of release 0.2.0 have the plain one."""
    return sha256(plain, hash_of([(name + "\0" + types[name]).encode() for name in sorted(types, key=str.encode)]))


def chain_of(lane):
    """Returns the chain to which a lane belongs."""
    first = inner = LANE.fullmatch(lane)
    while inner and inner[1] == "1":
        inner = LANE.fullmatch(inner[2])
    return first[2] if inner else lane


def moment(microseconds):
    """Returns a time of the log as text."""
    try:
        return (EPOCH + datetime.timedelta(microseconds=microseconds)).strftime("%Y-%m-%d %H:%M:%S UTC")
    except (OverflowError, TypeError):
        return "an unknown time"


def numeric(value):
    """Reads the bytes of a numeric."""
    count, weight, sign, scale = struct.unpack(">hhHh", value[:8])
    if sign not in (0, 0x4000):
        return {0xD000: "Infinity", 0xF000: "-Infinity"}.get(sign, "NaN")
    digits = "".join("%04d" % digit for digit in struct.unpack(">%dh" % count, value[8:])) or "0"
    return format(decimal.Decimal("%s%se%d" % ("-" if sign else "", digits, 4 * (weight + 1 - count))), ".%df" % scale)


def elements(kind, value):
    """Reads the bytes of an array, and flattens it."""
    rest, found = 12 + 8 * struct.unpack(">i", value[:4])[0], []
    while 0 < rest < len(value):
        length = struct.unpack(">i", value[rest:rest + 4])[0]
        found.append("NULL" if length < 0 else plain_text(kind, value[rest + 4:rest + 4 + length]))
        rest += 4 + max(length, 0)
    return "{%s}" % ",".join(found)


def signed(value):
    return int.from_bytes(value, "big", signed=True)


READERS = {
    "integer": signed,
    "xid8": signed,
    "numeric": numeric,
    "boolean": lambda value: "true" if any(value) else "false",
    "uuid": lambda value: uuid.UUID(bytes=value),
    "jsonb": lambda value: value[1:].decode(),
    "real": lambda value: "%.7g" % struct.unpack(">f", value),
    "double precision": lambda value: struct.unpack(">d", value)[0],
    "timestamp with time zone": lambda value: moment(signed(value)),
    "timestamp without time zone": lambda value: moment(signed(value)).replace(" UTC", ""),
    "date": lambda value: EPOCH.date() + datetime.timedelta(days=signed(value)),
    "inet": lambda value: "%s/%d" % (ipaddress.ip_address(value[4:]), value[1]),
    **dict.fromkeys(["text", "json", "enum", "record", "name", "character", "citext", "xml"], bytes.decode),
}


def plain_text(kind, value):
    """Returns a value for people to read, in hexadecimal digits if its type is unknown here."""
    try:
        return elements(kind[:-2], value) if kind.endswith("[]") else str(READERS[kind](value))
    except (KeyError, IndexError, ValueError, OverflowError, struct.error):
        return "\\x" + value.hex()


def printable(text):
    """Escapes control characters, so that no text of the log can pose as a line of this program."""
    return "".join(character if character.isprintable() else ascii(character)[1:-1] for character in str(text))


class Unreadable(Exception):
    pass


class Malformed(Exception):
    pass


def is_hex(value):
    return isinstance(value, str) and len(value) % 2 == 0 and not re.search("[^0-9a-fA-F]", value)


def is_text(value):
    return isinstance(value, str) and not re.search("[\0\ud800-\udfff]", value)


def is_number(value):
    return type(value) is int and -2**63 <= value < 2**63


def is_fill(value):
    return value is None or is_hex(value) or object_of(HEX)[0](value)


def or_null(form):
    return (lambda value: value is None or form[0](value)), form[1] + " or null"


def list_of(form):
    return (lambda value: isinstance(value, list) and all(map(form[0], value))), "a list, each item " + form[1]


def object_of(form):
    return (lambda value: isinstance(value, dict) and all(map(is_text, value)) and all(map(form[0], value.values())),
            "an object, each value " + form[1])


def pair_of(first, second):
    return (lambda value: isinstance(value, list) and len(value) == 2 and first[0](value[0]) and second[0](value[1]),
            "a pair of %s and %s" % (first[1], second[1]))


# A form is a test, and the words for the values that pass it.
TEXT, NUMBER, HEX = (is_text, "a text"), (is_number, "a whole number of 8 bytes"), (is_hex, "pairs of hexadecimal digits")
FILL, OBJECT = (is_fill, "a fill"), (lambda value: isinstance(value, dict), "an object")
# The fields of each kind of line. Those that end in a question mark may be missing.
HEADER = {"log": TEXT, "only?": or_null(TEXT), "reused_names?": list_of(TEXT), "columns": object_of(TEXT),
          "times": list_of(TEXT), "fills": list_of(pair_of(TEXT, FILL)), "protection": list_of(TEXT)}
HEAD = {"chain": TEXT, "head": pair_of(NUMBER, HEX), "after": NUMBER, "hash": HEX}
UNSEALED = {"chain": or_null(TEXT), "unsealed": TEXT}
SEAL = {"chain": TEXT, "sequence": NUMBER, "written_at": or_null(NUMBER), "digest": HEX, "hash": HEX, "entry": or_null(TEXT),
        "values": or_null(object_of(HEX)), "personal": or_null(list_of(OBJECT)), "order": or_null(TEXT)}
SECRET = {"column": TEXT, "person?": TEXT, "salt?": TEXT, "commitment?": TEXT}
TERMS = {"keep?": TEXT, "keep_microseconds?": NUMBER, "hold?": TEXT}
MARK = {"log": TEXT, "chain": TEXT, "size": NUMBER, "hash": TEXT, "date?": or_null(TEXT), **TERMS}
ORDER = {"by?": TEXT, "erased?": object_of(list_of(TEXT))}
NOTE = {"note": TEXT, "log": TEXT, "by": TEXT, "at": NUMBER}
NOTES_BY_KIND = {
    "shape": {"columns": object_of(TEXT), "fills": object_of(FILL)},
    "log_renamed": {"former": TEXT},
    "terms": TERMS,
    "cut": {"before": NUMBER, "entries": NUMBER, "chains": object_of(NUMBER), "fills": object_of(object_of(or_null(HEX)))},
    "remark": {"text": TEXT},
    "entries_sealed": {"entries": NUMBER},
    "gap": {"table": OBJECT, "detail": TEXT},
    "key_ended": {"table": OBJECT},
    "partition_left": {"table": OBJECT, "partition": OBJECT},
    **dict.fromkeys(["recording_started", "recording_stopped", "record_switched", "table_truncated"], {"table": OBJECT}),
}


def checked(line, fields, what):
    """Returns the line if it has the fields, each in its form."""
    if not isinstance(line, dict):
        raise Malformed("%s must be a JSON object" % what)
    for field, (is_right, words) in fields.items():
        name = field.rstrip("?")
        if name not in line and name == field:
            raise Malformed("'%s' is missing" % name)
        if name in line and not is_right(line[name]):
            raise Malformed("'%s' must be %s" % (name, words))
    return line


def read_lines(path, take):
    """Passes each JSON line of a file in UTF-8 or UTF-16 to take. An error names the file and the line.

    Returns whether the file has backslashes and all are doubled, as COPY does even where the JSON stays valid.
    """
    place, count, doubled = path, 0, set()
    try:
        with sys.stdin.buffer if path == "-" else open(path, "rb") as file:
            if file.peek(6).startswith(b"PGCOPY"):
                raise Malformed(COPY_CAUSE)
            encoding = json.detect_encoding(file.peek(4)[:4])
            for number, line in enumerate(io.TextIOWrapper(file, encoding), 1):
                place, text = "%s, line %d" % (path, number), line.lstrip("\ufeff").strip()
                if text:
                    take(json.loads(text))
                    count += 1
                if "\\" in text:
                    doubled.add("\\" not in text.replace("\\\\", ""))
    except UnicodeError as error:
        raise Unreadable("%s: the file is neither in UTF-8 nor in UTF-16" % path) from error
    except json.JSONDecodeError as error:
        cause = "; " + COPY_CAUSE if COPIED.search(error.doc) else ""
        raise Unreadable("%s: invalid JSON in column %d%s" % (place, error.colno, cause)) from error
    except Malformed as error:
        raise Unreadable("%s: %s" % (place, error)) from error
    except RecursionError as error:
        raise Unreadable("%s: the JSON is nested too deeply" % place) from error
    except ValueError as error:
        raise Unreadable("%s: a number has too many digits" % place) from error
    except OSError as error:
        raise Unreadable("%s: the file cannot be read (%s)" % (place, error.strerror)) from error
    if not count:
        raise Unreadable("%s: the file is empty" % path)
    return doubled == {True}


class Checkpoint:
    def __init__(self):
        self.marks = {}
        # The hash that the export has at each place that a line names.
        self.found = {}

    def take(self, line):
        if "format" in checked(line, {}, "a line of a checkpoint"):
            raise Malformed("this is an export, not a checkpoint")
        checked(line, MARK, "a line of a checkpoint")
        self.marks.setdefault(line["log"], []).append(line)
        self.found[line["chain"], line["size"]] = None if line["size"] else START.hex()

    def see(self, chain):
        if chain.size and (chain.name, chain.size) in self.found:
            self.found[chain.name, chain.size] = chain.hash.hex()


class Shape:
    """The columns and fills that the first line claims, and those that the notes have sealed."""

    def __init__(self, header):
        self.types = dict(header["columns"])
        self.fills = {name: fill for name, fill in header["fills"] if name in self.types}
        # Release 0.2.0 guessed the fills. There, older entries may all have NULL instead.
        self.is_guess = header["version"] == 1
        self.sealed = {}
        self.lacking_in_typed = set()
        self.empty = set()
        self.filled = {}
        self.varying = {}

    def take_cut(self, note):
        """Takes the hashes that volatile fills have in the entries that a cut has left."""
        for name, chains in note["fills"].items():
            kind, fill = self.sealed.get(name, (None, None))
            if isinstance(fill, dict):
                self.sealed[name] = kind, {chain: own for chain, own in {**fill, **chains}.items() if own is not None}

    def take_note(self, note):
        for name, kind in note["columns"].items():
            self.sealed.setdefault(name, (kind, note["fills"].get(name)))

    def is_sealed(self, seal, values, sealed):
        """Checks an entry. The latest columns may be younger than its seal if they hold their fills."""
        if not all(is_sound(secret) for secret in seal["personal"] or []):
            return False
        older, younger = dict(self.types), []
        for name in [None, *self.fills]:
            if name is not None:
                fill, value = self.fills[name], seal["values"].get(name)
                if value != fill and not isinstance(fill, dict) and not (self.is_guess and value is None):
                    break
                del older[name]
                younger.append(name)
            plain = digest(older, values, seal["personal"] or [])
            if sealed in (plain, typed(plain, older)):
                self.lacking_in_typed.update(younger if sealed != plain else [])
                self.take_fills(seal, values, younger)
                return values.keys() <= self.types.keys()
        return False

    def take_fills(self, seal, values, younger):
        for name in younger:
            if name not in values:
                self.empty.add(name)
            elif isinstance(self.fills[name], dict):
                hashes = self.varying.setdefault(name, {}).setdefault(seal["chain"], [])
                hashes.append(sha256(bytes.fromhex(seal["digest"]), values[name]))
            elif self.is_guess:
                self.filled.setdefault(name, []).append((seal["chain"], seal["sequence"], seal["entry"]))

    def faults(self, whole_chains):
        for name, (kind, _) in self.sealed.items():
            if self.types.get(name) != kind:
                yield None, None, None, "shape", "the sealed column %s of type %s is gone" % (name, kind)
        for name, fill in self.fills.items():
            kind, sealed = self.sealed.get(name, (self.types[name], None))
            needs_note = self.sealed or name in self.lacking_in_typed or isinstance(fill, dict)
            if needs_note and kind == self.types[name] and (fill != sealed or self.is_guess):
                yield None, None, None, "shape", "no note seals the value with which column %s was added" % name
            if name in self.empty:
                for place in self.filled.get(name, []):
                    yield (*place, "changed", "the entry is not what was sealed")
            for chain in whole_chains if isinstance(fill, dict) else []:
                hashes = self.varying.get(name, {}).get(chain)
                if fill.get(chain) != (hashes and sha256(*sorted(hashes)).hex()):
                    yield chain, None, None, "changed", "column %s lacks the values with which it was added" % name


class Chain:
    def __init__(self, name, size=0, previous=START):
        self.name = name
        self.size = self.after = size
        self.hash = self.expected = previous
        self.suspects = []
        self.erased = {}
        # The number and key of each seal without an entry. Only a cut may leave them.
        self.gone = []
        # The time of each seal, and whether it has an entry.
        self.times = array.array("q")
        self.has_entry = bytearray()

    def latest_time(self, after, until):
        """Returns the latest time in a range of seals. A seal without a time is as old as the next one that has one."""
        start, end = max(after - self.after, 0), until - self.after
        while end <= len(self.times) and self.times[end - 1] == UNDATED:
            end += 1
        return max(self.times[start:end]) if end <= len(self.times) else None


class Verifier:
    def __init__(self, checkpoint, is_partial, is_shown):
        self.log = self.shape = None
        self.former_names = []
        self.chains = {}
        self.heads = {}
        self.checkpoint = checkpoint
        self.is_partial = is_partial
        self.compared = set()
        self.entries = 0
        self.is_shown = is_shown
        # The sealed options keep and hold, and each cut of a chain with those of its time.
        self.terms = {}
        self.cuts = []
        self.cut_until = {}
        self.remark = None
        # Sentences about erasures, cuts and gaps, with their times.
        self.events = []
        self.covered = {}
        self.faults = []

    def fault(self, chain, sequence, entry, kind, detail):
        self.faults.append((chain, sequence, entry, kind, detail))

    def take(self, line):
        checked(line, {}, "a line of an export")
        if self.log is None:
            if line.get("format") != "community_core audit export" or line.get("version") not in (1, 2):
                raise Malformed("this is no export of a community_core audit log, version 1 or 2")
            self.log, self.shape = checked(line, HEADER, "the first line"), Shape(line)
            line.setdefault("reused_names", [])
            for detail in line["protection"]:
                self.fault(None, None, None, "protection", detail)
        elif "format" in line:
            raise Malformed("a second export begins here; check each in a file of its own")
        elif "head" in line:
            size, last = checked(line, HEAD, "a head")["head"]
            chain = Chain(line["chain"], int(line["after"]), bytes.fromhex(line["hash"]))
            if chain.name in self.chains:
                raise Malformed("chain %r begins twice" % chain.name)
            if chain.name == NOTES and chain.after:
                raise Malformed("the first notes are left out")
            self.heads[chain.name], self.chains[chain.name] = (int(size), bytes.fromhex(last)), chain
            if self.is_partial:
                self.checkpoint.see(chain)
        elif "unsealed" in line:
            checked(line, UNSEALED, "an entry")
            self.fault(line["chain"], None, line["unsealed"], "unsealed", "the entry has no seal of its own")
        else:
            for secret in checked(line, SEAL, "a seal")["personal"] or []:
                checked(secret, SECRET, "a personal value")
            self.seal(line)

    def end(self):
        for chain in self.chains.values():
            self.finish(chain)
        for cut in self.cuts:
            self.check_cut(cut, cut["until"], cut["terms"], "the log")
        self.faults += self.shape.faults([chain.name for chain in self.chains.values() if not chain.after])
        if self.log.get("only") not in (None, *self.chains, *map(chain_of, self.chains)):
            self.fault(self.log["only"], None, None, "unknown chain", "there is no chain of this name")
        if self.checkpoint.marks:
            self.compare()

    def compare(self):
        """Compares the chains with the checkpoint's lines about the log's present and former names."""
        marks = []
        for name in dict.fromkeys([self.log["log"], *reversed(self.former_names)]):
            # Beside lines of a later name, those of a former one are about the log that has taken it.
            if not marks or name not in self.log["reused_names"]:
                marks += self.checkpoint.marks.get(name, [])
        # A checkpoint from before the first entry has only notes. The export that follows it starts each chain.
        is_first = all(mark["chain"] == NOTES for mark in marks) and not any(chain.after for chain in self.chains.values())
        if self.is_partial:
            marks = self.about_part(marks)
        if not marks or self.is_partial and not is_first and all(mark["chain"] == NOTES for mark in marks):
            self.fault(None, None, None, "checkpoint",
                       "the checkpoint has no line about this " + ("part of the log" if self.is_partial else "log"))
        notes = [mark for mark in marks if mark["chain"] == NOTES]
        for mark in marks:
            name, size = mark["chain"], mark["size"]
            self.compared.add(name)
            self.covered[name] = max(size, self.covered.get(name, 0))
            if self.is_left_out(name, size):
                self.fault(name, size, None, "checkpoint",
                           "the export leaves out the checkpoint's %d entries; pass --partial to check only the rest"
                           % (min(size, self.chains[name].after) if name in self.chains else size))
            elif self.checkpoint.found[name, size] != mark["hash"].lower():
                self.fault(name, size, None, "checkpoint",
                           "the chain does not continue the checkpoint of %d entries%s" % (size, self.quote(mark)))
            # A file can hold the checkpoints of several days.
            known = min((other["size"] for other in notes
                         if all(other.get(field) == mark.get(field) for field in ("date", "keep", "hold"))), default=0)
            for cut in self.cuts:
                if cut["chain"] == name and cut["after"] < size and cut["note"] > known:
                    self.check_cut(cut, min(cut["until"], size), mark, "the checkpoint")

    def about_part(self, marks: list) -> list:
        """Returns the lines that a part must continue, and reports the chains that it takes up later than they say."""
        marks = [mark for mark in marks
                 if mark["chain"] == NOTES or self.log.get("only") in (None, mark["chain"], chain_of(mark["chain"]))]
        sizes = {}
        for mark in marks:
            sizes[mark["chain"]] = max(mark["size"], sizes.get(mark["chain"], 0))
        for name, chain in self.chains.items():
            if chain.after > sizes.get(name, chain.after):
                self.fault(name, sizes[name] + 1, None, "checkpoint",
                           "the export leaves out the entries from %d to %d, which follow the checkpoint"
                           % (sizes[name] + 1, chain.after))
        return [mark for mark in marks if mark["chain"] not in self.chains or mark["size"] >= self.chains[mark["chain"]].after]

    def is_left_out(self, name, size):
        """Checks whether a part of a log, checked as a whole, lacks the first entries of a chain on purpose."""
        if self.is_partial or not size:
            return False
        return self.chains[name].after > 0 if name in self.chains else self.log.get("only") not in (None, chain_of(name))

    def quote(self, mark):
        """Quotes the latest note of seal_audit_note, unless it is older than the line."""
        if self.remark is None or moment(self.remark["at"])[:10] < (mark.get("date") or ""):
            return ""
        return '; on %s, %s sealed the note "%s"' % (moment(self.remark["at"])[:10], self.remark["by"], self.remark["text"])

    def check_cut(self, cut, until, terms, source):
        """Checks that the terms allowed a cut, as far as the export has its seals."""
        chain = self.chains.get(cut["chain"])
        if chain is None or until <= chain.after:
            return
        # A forged note can claim a time that has not come yet.
        now = (datetime.datetime.now(datetime.timezone.utc) - EPOCH) // datetime.timedelta(microseconds=1)
        latest = chain.latest_time(cut["after"], until)
        if "hold" in terms:
            reason = "has a hold"
        elif "keep_microseconds" not in terms:
            reason = "has no keep"
        elif latest is None or latest > min(cut["at"], now) - terms["keep_microseconds"]:
            reason = "keeps them longer"
        else:
            return
        self.fault(chain.name, cut["after"] + 1, None, "cut",
                   "the entries from %d to %d were cut, but %s %s" % (cut["after"] + 1, until, source, reason))

    def order(self, chain, seal):
        """Takes an order to erase, or a note."""
        order = checked(json.loads(seal["order"]), ORDER, "an order")
        erased = order.get("erased", {})
        for number, commitments in erased.items():
            if not re.fullmatch("[0-9]{1,19}", number):
                raise Malformed("an order must name entries by their numbers")
            for commitment in commitments:
                chain.erased.pop((int(number), commitment), None)
        if erased:
            self.events.append((seal["written_at"] or 0, "erasure: %s erased values from %d entries of chain %r" % (
                order.get("by"), len(erased), chain.name)))
        if chain.name == NOTES and "note" in order:
            checked(order, NOTE, "a note")
            self.note(checked(order, NOTES_BY_KIND.get(order["note"], {}), "a note"), seal["sequence"])

    def note(self, note, sequence):
        kind, by, said = note["note"], note["by"], None
        table = "%s.%s" % tuple(map(note["table"].get, ("schema", "name"))) if isinstance(note.get("table"), dict) else None
        if kind == "shape":
            self.shape.take_note(note)
        elif kind == "log_renamed":
            self.former_names.append(note["former"])
        elif kind == "terms":
            self.terms = note
            said = "terms: %s set keep to %s and hold to %s" % (by, note.get("keep", "none"), note.get("hold", "none"))
        elif kind == "cut":
            self.take_cut(note, sequence)
            said = "cut: %s removed %d entries from before %s" % (by, note["entries"], moment(note["before"]))
        elif kind == "remark":
            self.remark = note
            said = "note: %s wrote: %s" % (by, note["text"])
        elif kind == "recording_started":
            said = "start: %s started the recording of %s" % (by, table)
        elif kind == "entries_sealed":
            said = "late seals: %s sealed %d entries that were written without seals" % (by, note["entries"])
        elif kind == "record_switched":
            said = "record: %s set %s to record %s" % (by, table, "changes" if note.get("changes_only") else "rows")
        elif kind == "gap" and note.get("cause") == "columns_changed" and "columns" in note:
            said = "columns: in table %s, %s (by %s)" % (table, note["detail"], by)
        elif kind == "gap":
            said = "gap: in table %s, %s (by %s)" % (table, note["detail"], by)
        elif kind == "key_ended":
            said = "gap: in table %s, the primary key was changed (by %s)" % (table, by)
        elif kind == "partition_left":
            said = "gap: %s took partition %s out of table %s" % (by, note["partition"].get("name"), table)
        elif kind == "recording_stopped":
            said = "gap: %s stopped the recording of %s" % (by, table)
        elif kind == "table_truncated":
            said = "gap: %s truncated table %s" % (by, table)
        elif kind in ("log_dropped", "log_continued"):
            said = "gap: %s %s the protection of the log" % (by, "ended" if kind == "log_dropped" else "restored")
        self.former_names.append(note["log"])
        if said:
            self.events.append((note["at"], said))

    def take_cut(self, note, sequence):
        self.shape.take_cut(note)
        for name, until in note["chains"].items():
            after = self.cut_until.get(name, 0)
            if until > after:
                self.cut_until[name] = until
                self.cuts.append(
                    {"chain": name, "after": after, "until": until, "note": sequence, "at": note["at"], "terms": self.terms})

    def summary(self):
        yield "%s: %d entries in %d chains, %d faults" % (
            self.log["log"], self.entries, len(set(map(chain_of, self.chains)) - {NOTES}), len(self.faults))
        yield "%d chains compared with a checkpoint" % len(set(map(chain_of, self.compared)) - {NOTES})
        if self.checkpoint.marks:
            newer = sum(sum(chain.has_entry[max(self.covered.get(name, 0) - chain.after, 0):]) for name, chain in self.chains.items())
            dates = [mark["date"] for marks in self.checkpoint.marks.values() for mark in marks if mark.get("date")]
            yield "%d entries are newer than the checkpoint%s, which proves nothing about them" % (
                newer, " of " + max(dates) if dates else "")
        for time, said in sorted(self.events):
            yield "%s %s" % (moment(time), said)
        for name in sorted(set(self.former_names) - {self.log["log"]}):
            yield "the log was called %s before" % name
        for name, fill in self.shape.fills.items():
            if fill is not None and (name in self.shape.filled or not self.shape.is_guess):
                yield "column %s was added later: older entries show the value that it was added with" % name
        if self.log.get("only") is not None or any(chain.after for chain in self.chains.values()):
            yield "the export is only a part of the log; --partial compares that part with a checkpoint"
        if self.log.get("omits_unsealed"):
            yield "the export does not list entries without a seal; export_audit and verify_audit find them"

    def seal(self, seal):
        chain = self.chains.setdefault(seal["chain"], Chain(seal["chain"]))
        sequence, entry = seal["sequence"], seal["entry"]
        own, sealed = bytes.fromhex(seal["hash"]), bytes.fromhex(seal["digest"])
        if (sequence, own) == (chain.size, chain.hash):
            # A seal vouches for one row. Without its primary key, a log can hold copies.
            self.fault(chain.name, None, entry, "unsealed", "the entry has no seal of its own")
            return
        if seal["order"] is not None:
            if sha256(seal["order"].encode()) != sealed:
                self.fault(chain.name, sequence, None, "changed", "the order or note is not what was sealed")
            else:
                self.order(chain, seal)
        elif seal["values"] is None:
            chain.gone.append((sequence, entry))
        else:
            self.entry(chain.name, seal, sealed)
        for secret in seal["personal"] or []:
            if "commitment" in secret:
                chain.erased[sequence, secret["commitment"]] = entry
        chain.times.append(UNDATED if seal["written_at"] is None else seal["written_at"])
        chain.has_entry.append(seal["values"] is not None)
        follows = sequence == chain.size + 1
        if not follows:
            self.fault(chain.name, chain.size + 1, None, "missing seal",
                       "the seals from %d to %d are gone" % (chain.size + 1, sequence - 1))
        before, expected = chain.hash, chain.expected
        chain.size, chain.hash, chain.expected = sequence, own, link(before, chain.name, seal)
        # A seal that follows from what the one before should be is right: the fault is the other's.
        if follows and own not in (chain.expected, link(expected, chain.name, seal)):
            chain.suspects.append((own, seal))
        self.checkpoint.see(chain)

    def entry(self, chain, seal, sealed):
        self.entries += 1
        values = {name: bytes.fromhex(value) for name, value in seal["values"].items()}
        written_at = seal["written_at"]
        if self.is_shown:
            self.show(chain, seal, values)
        times = [values[name] for name in self.log["times"] if name in values]
        if not self.shape.is_sealed(seal, values, sealed):
            self.fault(chain, seal["sequence"], seal["entry"], "changed", "the entry is not what was sealed")
        elif written_at is not None and any(time != struct.pack(">q", written_at) for time in times):
            self.fault(chain, seal["sequence"], seal["entry"], "invented time",
                       "the entry has another time than that at which it was written")

    def show(self, chain, seal, values):
        erased = {secret["column"] for secret in seal["personal"] or [] if "commitment" in secret}
        print(printable("entry %d of chain %r, written at %s" % (seal["sequence"], chain, moment(seal["written_at"]))))
        # No seal covers the list of fills, so it decides only the order.
        for name in dict.fromkeys([*reversed(self.shape.fills), *self.shape.types, *values]):
            if name in values or name in erased:
                text = plain_text(self.shape.types.get(name, ""), values[name]) if name in values else "(erased)"
                print(printable("    %s: %s" % (name, text)))

    def finish(self, chain):
        for sequence, entry in chain.gone:
            if sequence > self.cut_until.get(chain.name, 0):
                self.fault(chain.name, sequence, entry, "missing", "the entry is gone")
        for place, (own, seal) in enumerate(chain.suspects):
            # The seal before may have been moved away.
            others = (other for number, (other, _) in enumerate(chain.suspects) if number != place)
            if not any(link(other, chain.name, seal) == own for other in others):
                self.fault(chain.name, seal["sequence"], seal["entry"], "broken link",
                           "the seal does not follow from the one before it")
        for sequence, entry in sorted({(number, entry) for (number, _), entry in chain.erased.items()}):
            self.fault(chain.name, sequence, entry, "erased", "a personal value is gone, and no sealed order says so")
        size, last = self.heads.get(chain.name, (None, None))
        if size is None:
            self.fault(chain.name, chain.size, None, "missing head", "the head of the chain is gone")
        elif size > chain.size:
            self.fault(chain.name, chain.size + 1, None, "truncated",
                       "the chain had %d entries and has %d" % (size, chain.size))
        elif size < chain.size:
            self.fault(chain.name, size + 1, None, "broken head",
                       "the head of the chain knows %d of %d entries" % (size, chain.size))
        elif last not in (chain.hash, chain.expected):
            self.fault(chain.name, chain.size, None, "broken head", "the head does not have the hash of the last seal")


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("export", help="the file, or - for standard input")
    parser.add_argument("--checkpoint", help="the text of audit_checkpoint that the log must continue")
    parser.add_argument("--partial", action="store_true", help="ignore the checkpoint's lines about what the export leaves out")
    parser.add_argument("--show", action="store_true", help="print each entry in plain text, before the faults")
    options = parser.parse_args()
    sys.stdout.reconfigure(errors="backslashreplace")
    verifier = Verifier(Checkpoint(), options.partial, options.show)
    try:
        if options.checkpoint is not None:
            read_lines(options.checkpoint, verifier.checkpoint.take)
        may_be_copied = read_lines(options.export, verifier.take)
    except Unreadable as error:
        print(error, file=sys.stderr)
        return 2
    verifier.end()
    for fault in sorted(verifier.faults, key=str):
        print("\t".join("" if part is None else printable(part) for part in fault))
    sys.stdout.flush()
    print("\n".join(map(printable, verifier.summary())), file=sys.stderr)
    if verifier.faults and may_be_copied:
        print("every backslash of the export is doubled; if COPY has saved it, save it again with psql -XAtc", file=sys.stderr)
    return 1 if verifier.faults else 0


if __name__ == "__main__":
    sys.exit(main())
