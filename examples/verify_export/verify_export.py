#!/usr/bin/env python3
"""Checks an export of a community_core audit log without a database.

    psql -XAtc "SELECT community_core.export_audit('founders.consent_audit_log')" > log.jsonl
    python3 verify_export.py log.jsonl [--checkpoint checkpoint.txt]

Prints a line for each fault, as verify_audit does: chain, number, entry, kind and detail, separated by tabs. The exit
status is 0 when there is none, 1 when there is one, and 2 when the file cannot be read.

Needs Python 3.8 or later and nothing else. It shares no code with the extension: docs/audit.md describes the format.
"""

import argparse
import hashlib
import json
import re
import struct
import sys

START = bytes(32)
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


class Chain:
    def __init__(self, name, size=0, previous=START):
        self.name = name
        self.size = size
        self.hash = self.expected = previous
        self.suspects = []
        self.erased = {}


class Verifier:
    def __init__(self, marks):
        self.log = None
        self.chains = {}
        self.heads = {}
        self.marks = marks
        self.entries = 0
        self.faults = []

    def fault(self, chain, sequence, entry, kind, detail):
        self.faults.append((chain, sequence, entry, kind, detail))

    def read(self, lines):
        for text in lines:
            line = json.loads(text)
            if self.log is None:
                if (line.get("format"), line.get("version")) != ("community_core audit export", 1):
                    raise ValueError("this is no export of a community_core audit log, version 1")
                self.log = line
                for detail in line["protection"]:
                    self.fault(None, None, None, "protection", detail)
            elif "head" in line:
                size, last = line["head"]
                self.heads[line["chain"]] = (size, bytes.fromhex(last))
                self.chains[line["chain"]] = Chain(line["chain"], line["after"], bytes.fromhex(line["hash"]))
            elif "unsealed" in line:
                self.fault(line["chain"], None, line["unsealed"], "unsealed", "the entry has no seal of its own")
            else:
                self.seal(line)
        if self.log is None:
            raise ValueError("the file is empty")
        for chain in self.chains.values():
            self.finish(chain)
        for mark in self.marks:
            if mark["size"]:
                self.fault(mark["chain"], mark["size"], None, "checkpoint",
                           "the chain does not continue the checkpoint of %d entries" % mark["size"])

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
                self.fault(chain.name, sequence, None, "changed", "the order to erase is not what was sealed")
            else:
                for number, commitments in json.loads(seal["order"])["erased"].items():
                    for commitment in commitments:
                        chain.erased.pop((int(number), commitment), None)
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
        self.marks = [mark for mark in self.marks
                      if (mark["chain"], mark["size"], mark["hash"]) != (chain.name, sequence, seal["hash"])]

    def entry(self, chain, seal, sealed):
        self.entries += 1
        types, secrets = self.log["columns"], seal["personal"] or []
        values = {name: bytes.fromhex(value) for name, value in seal["values"].items()}
        is_right = digest(types, values, secrets) == sealed
        # The last columns may be younger than the seal, if they are NULL or still hold their first default.
        older = dict(types)
        for name, fill in self.log["fills"]:
            if is_right or seal["values"].get(name) not in (None, fill):
                break
            del older[name]
            is_right = digest(older, values, secrets) == sealed
        written_at = seal["written_at"]
        times = [values[name] for name in self.log["times"] if name in values]
        if not is_right:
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
    options = parser.parse_args()
    try:
        marks = []
        if options.checkpoint:
            with open(options.checkpoint, encoding="utf-8") as file:
                marks = [json.loads(line) for line in file if line.strip()]
        file = sys.stdin if options.export == "-" else open(options.export, encoding="utf-8")
        with file:
            lines = iter(file)
            first = next(lines, "")
            log = json.loads(first or "null")
            verifier = Verifier([mark for mark in marks if mark["log"] == (log or {}).get("log")])
            verifier.read([first] if not log else (line for part in ([first], lines) for line in part))
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        print("%s: %s" % (options.export, error), file=sys.stderr)
        return 2
    for fault in sorted(verifier.faults, key=str):
        print("\t".join("" if part is None else str(part) for part in fault))
    print("%s: %d entries in %d chains, %d faults"
          % (verifier.log["log"], verifier.entries, len(verifier.chains), len(verifier.faults)), file=sys.stderr)
    return 1 if verifier.faults else 0


if __name__ == "__main__":
    sys.exit(main())
