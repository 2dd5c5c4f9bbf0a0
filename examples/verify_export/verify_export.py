#!/usr/bin/env python3
"""Checks an export of a community_core audit log without a database.

    psql -XAtc "SELECT community_core.export_audit('founders.consent_audit_log')" > log.jsonl
    python3 verify_export.py log.jsonl [--checkpoint checkpoint.txt [--partial]]

Prints a line for each fault, as verify_audit does: chain, number, entry, kind and detail, separated by tabs. The exit
status is 0 when there is none, 1 when there is one, and 2 when a file is empty or cannot be read.

Needs Python 3.8 or later and nothing else. It shares no code with the extension: docs/audit.md describes the format.
"""

import argparse
import codecs
import hashlib
import io
import json
import re
import struct
import sys

START = bytes(32)
NOTES = "~notes"
ID = "[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}"
# A string that is an id, and no key of an object.
ID_VALUE = re.compile(r'(?<!\\)"(%s)"(?!\s*:)' % ID)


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


def hide(text, secret):
    """Puts the pseudonym that an erasure would write in the place of the person's id."""
    person = secret["person"]
    pseudonym = "erased " + commit(secret, person.encode()).hex()[:32]
    return ID_VALUE.sub(
        lambda found: '"%s"' % pseudonym if found[1].lower() == person else found[0], text.replace(pseudonym, ""))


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
            text = value[start:].decode()
            for secret in own:
                if secret.get("inside") and "salt" in secret:
                    text = hide(text, secret)
            value = value[:start] + text.encode()
        if whole and "salt" in whole:
            parts.append(name.encode() + b"\x01" + commit(whole, value))
        else:
            parts.append(name.encode() + b"\x00" + value)
    return hash_of(parts)


def typed(plain, types):
    """Returns the digest that also covers the types. Entries of release 0.2.0 have the plain one."""
    return sha256(plain, hash_of([(name + "\0" + types[name]).encode() for name in sorted(types, key=str.encode)]))


class Unreadable(Exception):
    pass


def read_lines(path, take):
    """Passes each JSON line of a file in UTF-8 or UTF-16 to take. An error names the file and the line."""
    place, count = path, 0
    try:
        with sys.stdin.buffer if path == "-" else open(path, "rb") as file:
            start = file.peek(2)[:2]
            encoding = "utf-8"
            if start == codecs.BOM_UTF16_LE or start[1:] == b"\0":
                encoding = "utf-16-le"
            elif start == codecs.BOM_UTF16_BE or start[:1] == b"\0":
                encoding = "utf-16-be"
            # The decoder reads ahead. It turns an invalid byte into NUL, which JSON refuses in the right line.
            codecs.register_error("nul", lambda error: ("\0", error.end))
            for number, line in enumerate(io.TextIOWrapper(file, encoding, "nul"), 1):
                place, text = "%s, line %d" % (path, number), line.lstrip("\ufeff").strip()
                if text:
                    take(json.loads(text))
                    count += 1
    except json.JSONDecodeError as error:
        raise Unreadable("%s: invalid JSON in column %d" % (place, error.colno)) from error
    except KeyError as error:
        raise Unreadable("%s: %s is missing" % (place, error)) from error
    except (OSError, ValueError, TypeError, AttributeError, OverflowError, RecursionError, struct.error) as error:
        raise Unreadable("%s: %s" % (place, error)) from error
    if not count:
        raise Unreadable("%s: the file is empty" % path)


class Checkpoint:
    def __init__(self):
        self.marks = {}
        # The hash that the export has at each place that a line names.
        self.found = {}

    def take(self, line):
        log, chain, size, last = line["log"], line["chain"], line["size"], line["hash"]
        if [type(part) for part in (log, chain, size, last)] != [str, str, int, str]:
            raise ValueError("this is no line of a checkpoint")
        self.marks.setdefault(log, []).append((chain, size, last.lower()))
        self.found[chain, size] = None if size else START.hex()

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

    def take_note(self, note):
        for name, kind in note["columns"].items():
            self.sealed.setdefault(name, (kind, note["fills"].get(name)))

    def is_sealed(self, seal, values, sealed):
        """Checks an entry. The latest columns may be younger than its seal if they hold their fills."""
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


class Verifier:
    def __init__(self, checkpoint, is_partial):
        self.log = self.shape = None
        self.former_names = []
        self.chains = {}
        self.heads = {}
        self.checkpoint = checkpoint
        self.is_partial = is_partial
        self.compared = set()
        self.entries = 0
        self.faults = []

    def fault(self, chain, sequence, entry, kind, detail):
        self.faults.append((chain, sequence, entry, kind, detail))

    def take(self, line):
        if self.log is None:
            if line.get("format") != "community_core audit export" or line.get("version") not in (1, 2):
                raise ValueError("this is no export of a community_core audit log, version 1 or 2")
            self.log, self.shape = line, Shape(line)
            line.update(log=str(line["log"]), reused_names=list(line.get("reused_names", [])))
            for detail in line["protection"]:
                self.fault(None, None, None, "protection", detail)
        elif "head" in line:
            size, last = line["head"]
            chain = Chain(line["chain"], int(line["after"]), bytes.fromhex(line["hash"]))
            if chain.name in self.chains:
                raise ValueError("chain %r begins twice" % chain.name)
            if chain.name == NOTES and chain.after:
                raise ValueError("the first notes are left out")
            self.heads[chain.name], self.chains[chain.name] = (int(size), bytes.fromhex(last)), chain
            if self.is_partial:
                self.checkpoint.see(chain)
        elif "unsealed" in line:
            self.fault(line["chain"], None, line["unsealed"], "unsealed", "the entry has no seal of its own")
        else:
            self.seal(line)

    def end(self):
        for chain in self.chains.values():
            self.finish(chain)
        self.faults += self.shape.faults([chain.name for chain in self.chains.values() if not chain.after])
        if self.log.get("only") not in (None, *self.chains):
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
        if self.is_partial:
            marks = [(name, size, last) for name, size, last in marks
                     if name == NOTES or name in self.chains and size >= self.chains[name].after]
        if not marks or self.is_partial and all(name == NOTES for name, _, _ in marks):
            self.fault(None, None, None, "checkpoint",
                       "the checkpoint has no line about this " + ("part of the log" if self.is_partial else "log"))
        for name, size, last in marks:
            self.compared.add(name)
            if self.checkpoint.found[name, size] != last:
                self.fault(name, size, None, "checkpoint", "the chain does not continue the checkpoint of %d entries" % size)

    def order(self, chain, order):
        """Takes an order to erase, or a note."""
        for number, commitments in order.get("erased", {}).items():
            for commitment in commitments:
                chain.erased.pop((int(number), commitment), None)
        if chain.name == NOTES and "note" in order:
            if order["note"] == "shape":
                self.shape.take_note(order)
            if order["note"] == "log_renamed":
                self.former_names.append(str(order["former"]))
            self.former_names.append(str(order["log"]))

    def summary(self):
        yield "%s: %d entries in %d chains, %d faults" % (
            self.log["log"], self.entries, len(self.chains.keys() - {NOTES}), len(self.faults))
        yield "%d chains compared with a checkpoint" % len(self.compared - {NOTES})
        for name in sorted(set(self.former_names) - {self.log["log"]}):
            yield "the log was called %s before" % name
        for name, fill in self.shape.fills.items():
            if fill is not None and (name in self.shape.filled or not self.shape.is_guess):
                yield "column %s was added later: older entries show the value that it was added with" % name
        if self.log.get("only") is not None or any(chain.after for chain in self.chains.values()):
            yield "the export is only a part of the log; --partial compares that part with a checkpoint"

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
                self.order(chain, json.loads(seal["order"]))
        elif seal["values"] is None:
            self.fault(chain.name, sequence, entry, "missing", "the entry is gone")
        else:
            self.entry(chain.name, seal, sealed)
        for secret in seal["personal"] or []:
            if "commitment" in secret:
                chain.erased[sequence, secret["commitment"]] = entry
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
        times = [values[name] for name in self.log["times"] if name in values]
        if not self.shape.is_sealed(seal, values, sealed):
            self.fault(chain, seal["sequence"], seal["entry"], "changed", "the entry is not what was sealed")
        elif written_at is not None and any(time != struct.pack(">q", written_at) for time in times):
            self.fault(chain, seal["sequence"], seal["entry"], "invented time",
                       "the entry has another time than that at which it was written")

    def finish(self, chain):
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
    options = parser.parse_args()
    verifier = Verifier(Checkpoint(), options.partial)
    try:
        if options.checkpoint is not None:
            read_lines(options.checkpoint, verifier.checkpoint.take)
        read_lines(options.export, verifier.take)
    except Unreadable as error:
        print(error, file=sys.stderr)
        return 2
    verifier.end()
    for fault in sorted(verifier.faults, key=str):
        print("\t".join("" if part is None else str(part) for part in fault))
    print("\n".join(verifier.summary()), file=sys.stderr)
    return 1 if verifier.faults else 0


if __name__ == "__main__":
    sys.exit(main())
