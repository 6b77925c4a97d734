"""Tells which facts a release's manual shows, because only those are promised."""

import re
from pathlib import Path

from .facts import Facts

SOURCES = ("README.md", "docs")
# These pages are for contributors, or tell of other releases. So does the folder docs/adr.
NOT_FOR_USERS = {"architecture", "changelog", "contributing", "failure-detection", "internals",
                 "simulator", "storage", "testing", "wire"}
# The manual describes these flags once, for all commands that have them.
COMMON_FLAGS = {"--credentials", "--data", "--help", "--namespace", "--region", "--topology"}
METRIC_PREFIXES = ("", "meridian_", "meridian_node_")
# A table in the status has an entry for each of these, which is no field.
ENTRIES = {"*", "us-east", "eu-west", "queues"}


def _names(text: str, word: str) -> bool:
    return re.search(rf"(?<![\w-]){re.escape(word)}(?![\w-])", text) is not None


def _code_in(page: str) -> str:
    """Returns what Markdown sets as code, where a word is a name and not prose."""
    return "\n".join(re.findall(r"(?s:^```.*?^```)|^    .*|`[^`]+`", page, re.M))


class Manual:
    def __init__(self, source: Path) -> None:
        """`source` holds the release's SOURCES."""
        files = [source / "README.md", *(file for file in source.glob("docs/**/*.md") if
                                         file.parent.name != "adr" and
                                         file.stem not in NOT_FOR_USERS)]
        self._pages = [file.read_text() for file in files]
        self._code = _code_in("\n".join(self._pages))
        self._openapi = (source / "docs/openapi.yaml").read_text()

    def declared(self, found: Facts) -> Facts:
        """Returns the commands and flags of the help pages that the manual names."""
        shown: Facts = {}
        for subject, statements in found.items():
            command, _, flag = subject.partition(" -")
            pages = self._pages_about(command)
            if not flag:
                if pages:
                    shown[subject] = statements
                continue
            flag = f"-{flag}"
            lines = [line for page in pages for line in page.splitlines() if _names(line, flag)]
            variable = next((one.split()[1] for one in statements if one.startswith("reads ")), "")
            is_common = bool(pages) and flag in COMMON_FLAGS
            if lines or is_common or (variable and _names(self._code, variable)):
                shown[subject] = {one for one in statements if self._tells(one, lines)}
        return shown

    def answered(self, subject: str, statements: set[str]) -> set[str]:
        """Returns what the manual shows of the answer to a probe."""
        if subject in ("redis commands", "redis INFO"):
            code = self._code.lower()
            return {one for one in statements if _names(code, one.removeprefix("has "))}
        code = self._code_about(subject)
        return {one for one in statements if self._shows(one, code)}

    def _pages_about(self, command: str) -> list[str]:
        program, *words = command.split()
        if not words or program != "meridian":
            return [page for page in self._pages if _names(page, program)]
        # Options may stand between the program and its command, and prose omits the program.
        name = re.compile(rf"(meridian( --\S+ \S+)* |`){' '.join(words)}(?![\w-])")
        return [page for page in self._pages if name.search(page)]

    def _tells(self, statement: str, lines: list[str]) -> bool:
        if statement.startswith("reads "):
            return _names(self._code, statement.removeprefix("reads "))
        number = re.fullmatch(r"(?:default|at least|at most) (.*)", statement)
        return not number or any(_names(line.replace(",", ""), number[1]) for line in lines)

    def _code_about(self, subject: str) -> str:
        """Returns the code of the pages that name the probe's command or route."""
        if command := re.search(r"try (meridian\S*(?: [a-z]+)?)", subject):
            return _code_in("\n".join(self._pages_about(command[1])))
        route = re.search(r" (?:/ns/\w+)?(/[\w.]+)", subject)
        pages = [page for page in self._pages if route and route[1] in page]
        fields = re.findall(r"[\w-]+(?=:)|`[^`]+`", self._openapi)
        return "\n".join([_code_in("\n".join(pages)), *fields])

    def _shows(self, statement: str, code: str) -> bool:
        name, verb, *rest = [*statement.split(), ""]
        if name == "header":
            return _names(f"{code}\n{self._openapi}".lower(), verb)
        if name.startswith((".", "[]")):
            fields = set(name.replace("[]", "").split(".")[1:]) - ENTRIES
            return all(_names(code, field) for field in fields)
        if verb in ("is", "has") and "_" in name:
            return self._shows_metric(name, rest[0] if verb == "has" else "")
        return True  # This is a status, an exit code, a type of content or a reply.

    def _shows_metric(self, series: str, label: str) -> bool:
        name = re.sub(r"_(bucket|count|sum)$", "", series)
        is_named = any(_names(self._code, one.removeprefix(prefix))
                       for one in (series, name) for prefix in METRIC_PREFIXES
                       if one.startswith(prefix))
        return is_named and all(_names(self._code, part) for part in label.split("=") if part)
