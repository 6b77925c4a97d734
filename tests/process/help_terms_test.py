"""Checks that every --help page uses the standard terms of docs/glossary.md.

MERIDIAN_BIN names the directory of the programs.
"""

import re
import subprocess
import unittest
from collections.abc import Iterator

from tests.harness.programs import under_test

PROGRAMS = ("meridian", "meridiand", "meridian-gateway", "meridian-bench", "meridian-sim")

# Each pattern matches a name that only the code uses. Its value is the standard term.
STANDARD_TERMS = {
    r"(an|its|their|no) end|ends (in|after|at)": "TTL, expiry",
    r"(ends?|ended|stops?)( a process)? in order": "graceful shutdown",
    r"life": "collection TTL, incarnation",
    r"stable cut": "stability frontier",
    r"keys (of|for) (an encrypted|every process|processes)": "credentials",
    r"(?<!certificate )authority": "CA",
    r"in clear": "plaintext",
    r"believe[sd]?": "trust",
    r"call(s|ed)? back": "revoke",
    r"primary|primaries|(few|its|own|many) copies": "replica",
    r"stands?[ -]ins?": "fallback node",
    r"hands?[ -]over": "hinted handoff",
    r"one step": "atomic",
    r"mend(s|ed)?|put right": "repair",
    r"(re)?fill(s|ed|ing)?": "bootstrap, rebuild",
    r"cells?": "counter shard",
    r"fold(s|ed)?": "compact",
    r"stamps?": "timestamp",
    r"user who moves": "read-your-writes session",
    r"clients? of Redis": "Redis client",
    r"figures": "metrics",
    r"room": "free space",
    r"unless said": "by default",
}


def private_terms(page: str) -> list[str]:
    """Ignores flags and file names, which cannot change."""
    prose = " ".join(re.sub(r"--[\w-]+|\w+\.keys", "_", page).split())
    return [f"'{found[0]}' should be: {standard}" for pattern, standard in STANDARD_TERMS.items()
            if (found := re.search(rf"\b({pattern})\b", prose, re.IGNORECASE))]


def help_pages(program: str, *words: str) -> Iterator[tuple[str, str]]:
    """Yields the name and help of a command and of all its subcommands."""
    path = under_test() / program
    page = subprocess.check_output([str(path), *words, "--help"], text=True)
    yield " ".join((program, *words)), page
    listing = page.partition("\nSubcommands:\n")[2].partition("\n\n")[0]
    for name in re.findall(r"^  ([\w-]+)", listing, re.MULTILINE):
        yield from help_pages(program, *words, name)


class HelpTermsTest(unittest.TestCase):
    def test_no_page_has_a_private_term(self) -> None:
        pages = dict(page for program in PROGRAMS for page in help_pages(program))
        self.assertIn("meridian topology apply", pages)
        found = [f"{name}: {term}" for name, page in pages.items() for term in private_terms(page)]
        self.assertFalse(found, "\n" + "\n".join(found))

    def test_a_term_is_found_across_lines_but_not_in_a_flag(self) -> None:
        self.assertEqual(private_terms("--no-fill  Listen in\n    clear"),
                         ["'in clear' should be: plaintext"])


if __name__ == "__main__":
    unittest.main()
