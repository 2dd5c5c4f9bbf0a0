"""Parses the COMMENT of a routine, and renders it as Markdown. CONTRIBUTING.md describes the form."""

import re
from dataclasses import dataclass, field

SECTION = re.compile(r"^(Arguments|Returns|Errors|Example):", re.MULTILINE)
SQLSTATE = r"(?:\d[0-9A-Z]{4}|P000\d)"
# The modules' helpers say so in their comments, as in "For policies".
HELPER = re.compile(r"For (the )?(polic(y|ies)|(event )?triggers|other functions|maintain\(\)|upgrades?)(?![^.]*service)")


@dataclass
class Routine:
    """A row of functions.sql. An argument is its name or `$1`, its type and its default."""

    name: str
    signature: str
    result: str | None
    comment: str
    arguments: list[tuple[str, str, str | None]]
    properties: str
    callers: str | None

    @property
    def key(self) -> str:
        """The name, as in `feed()`. Functions of a module's row share names, so theirs has the table: `author(posts)`."""
        row = re.fullmatch(r"(?!community_core\.)\w+\.(\w+)", self.arguments[0][1]) if self.arguments else None
        return f"{self.name}({row[1] if row else ''})"

    @property
    def is_internal(self) -> bool:
        return self.comment.startswith("Internal.")

    @property
    def is_for_apps(self) -> bool:
        return self.callers is not None and not self.is_internal and not HELPER.search(self.comment)


@dataclass
class Description:
    """The parts of a COMMENT. `errors` is a sentence, or a list of SQLSTATEs with their causes."""

    text: str
    arguments: dict[str, str] = field(default_factory=dict)
    returns: str = ""
    errors: str | list[tuple[str, str]] = ""
    example: str = ""


def one_line(text: str) -> str:
    return " ".join(text.split())


def items(section: str) -> list[tuple[str, str]]:
    """Returns the keys and texts of a list of `- key: text`."""
    parts = (one_line(item).partition(": ") for item in re.split(r"^- ", section, flags=re.MULTILINE)[1:])
    return [(key, text) for key, _, text in parts]


def parse(comment: str) -> Description:
    """Splits a COMMENT into its parts."""
    text, *rest = SECTION.split(comment)
    sections = {title: body.strip() for title, body in zip(rest[::2], rest[1::2], strict=True)}
    errors = sections.get("Errors", "")
    return Description(
        text="\n\n".join(one_line(paragraph) for paragraph in text.strip().split("\n\n")),
        arguments={name: about for names, about in items(sections.get("Arguments", "")) for name in names.split(", ")},
        returns=one_line(sections.get("Returns", "")),
        errors=items(errors) or one_line(errors),
        example=sections.get("Example", ""),
    )


def faults(routine: Routine, found: Description) -> list[str]:
    """Returns the ways in which a description departs from the form."""
    names = [name for name, _, _ in routine.arguments]
    parts = {"a first sentence": found.text, '"Errors:"': found.errors, '"Example:"': found.example}
    result = [f"lacks {part}" for part, content in parts.items() if not content]
    result += [f"does not describe the argument {name}" for name in names if not found.arguments.get(name)]
    result += [f"describes {name}, which is not an argument" for name in found.arguments if name not in names]
    if isinstance(found.errors, list):
        result += [f'has the error "{states}", which is not "SQLSTATE: cause"' for states, cause in found.errors
                   if not (cause and re.fullmatch(rf"{SQLSTATE}(, {SQLSTATE})*", states))]
    if found.example and f"{routine.name}(" not in found.example:
        result.append("has an example that does not call it")
    return result


def prose(text: str) -> str:
    """Escapes what Markdown would read as HTML, outside of code."""
    return re.sub(r"(`[^`]*`)|<", lambda match: match[1] or r"\<", text)


def table(*rows: tuple[str, ...]) -> str:
    lines = ["| " + " | ".join(prose(cell).replace("|", r"\|") for cell in row) + " |" for row in rows]
    return "\n".join([lines[0], "|---" * len(rows[0]) + "|", *lines[1:]])


def render(routine: Routine, found: Description, output: str) -> str:
    """Returns the section of a routine."""
    result = f"\n→ {routine.result}" if routine.result else ""
    parts = [f"## {routine.name}", f"```text\n{wrap(routine.signature)}{wrap(result)}\n```", prose(found.text)]
    if routine.arguments:
        rows = [(f"`{name}`", kind, f"`{re.sub(r'::[a-z ]+(..)?$', '', default)}`" if default else "", found.arguments[name])
                for name, kind, default in routine.arguments]
        parts.append(table(("argument", "type", "default", "meaning"), *rows))
    if found.returns:
        parts.append(f"**Returns:** {prose(found.returns)}")
    if isinstance(found.errors, list):
        parts.append(table(("error", "cause"), *found.errors))
    else:
        parts.append(f"**Errors:** {prose(found.errors)}")
    callers = routine.callers or "the database's owner alone"
    parts += [f"{routine.properties}; callable by {callers}.", f"```sql\n{found.example}\n```", f"```text\n{output}\n```"]
    return "\n\n".join(parts) + "\n\n"


def wrap(signature: str) -> str:
    """Breaks a long signature between its arguments."""
    lines = [""]
    for part in re.split(r"(?<=,) ", signature):
        if lines[-1] and len(lines[-1]) + len(part) > 100:
            lines.append("   ")
        lines[-1] += f" {part}" if lines[-1] else part
    return "\n".join(lines)
