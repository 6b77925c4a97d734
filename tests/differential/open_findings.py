"""Differences from Redis that this test has found, and that are neither mended nor documented.

Their commands are still sent, and each run prints how often it met them. They fail only a run with
--strict, so that the others can notice something new. Delete an entry when its cause is mended, or
move it to exclusions.py when docs/redis.md states it.
"""

import re
from dataclasses import dataclass

from resp import Line, is_error


@dataclass(frozen=True)
class Finding:
    """The patterns are searched in the command, the two replies and the step, as printed."""
    title: str
    command: str
    ours: str
    theirs: str = ""
    step: str = ""
    changes_data: bool = False

    def covers(self, step, sent, ours, theirs):
        if not (re.search(self.command, str(sent), re.IGNORECASE)
                and re.search(self.step, str(step), re.IGNORECASE | re.DOTALL)):
            return False
        # The rest of a script runs on other data, so its reply can be anything.
        if self.changes_data and sent.calls:
            return any(re.search(self.command, str(call), re.IGNORECASE) for call in sent.calls)
        return bool(re.search(self.ours, repr(ours)) and re.search(self.theirs, repr(theirs)))


SCRIPT_PLACE = Finding("A script's error lacks the script's digest and line", "^EVAL", "^-",
                       r" script: \w{40}, on @user_script:\d+\.$")
BAD_END = "^-ERR (invalid expire time|value is not an integer)"
FINDINGS = [
    # Meridian refuses these, and Redis does not.
    Finding("SET and GETEX refuse a repeated option",
            r"\b(SET|GETEX) .*\b(NX|XX|GET|KEEPTTL|PERSIST|EX|PX|EXAT|PXAT)\b.* \2\b",
            f"^-ERR syntax error|{BAD_END}", changes_data=True),
    Finding("GETEX checks the end before the key", r"\bGETEX ", BAD_END,
            r"^(\$-1|_|-WRONGTYPE|\*\[)| script: "),
    Finding("HSCAN and SSCAN check the options before the key", "^[HS]SCAN ",
            "^-ERR (syntax error|value is not an integer)", r"^(\*\[\]|-WRONGTYPE)"),
    Finding("SETRANGE of nothing checks the offset before the key", r'\bSETRANGE \S+ \d{9} ""',
            "^-ERR string exceeds maximum allowed size"),
    Finding("SINTERCARD with too few keys takes LIMIT for one, so a watched EXEC is cross-slot", "",
            r"^(\+QUEUED|-CROSSSLOT)", step=r"WATCH .*\bSINTERCARD 9 ", changes_data=True),

    # Both refuse these, for different reasons.
    Finding("SPOP checks the count before the number of arguments", r"^SPOP ", "^-ERR value is",
            "^-ERR syntax error"),
    Finding("SET and GETEX check the end before the other options", r"\b(SET|GETEX) ", BAD_END,
            "^-ERR syntax error"),
    Finding("EXPIRE and its kin check the end before the options", r"\bP?EXPIRE(AT)? ", BAD_END,
            "^-ERR (.* are not compatible|Unsupported option)"),
    Finding("HINCRBYFLOAT checks the key before the increment", r"\bHINCRBYFLOAT ", "^-WRONGTYPE",
            "^-ERR value is (not a valid float|NaN or Infinity)"),
    Finding("A read-only script checks for a write before the number of arguments", "",
            "^-ERR Write commands are not allowed", "^-ERR Wrong number of args calling"),

    # Both refuse these, in different words.
    Finding("A wrong number of arguments in a script has another text", "",
            "^-ERR wrong number of arguments", "^-ERR Wrong number of args calling"),
    Finding("SPOP refuses a bad count with another text", "^SPOP ", "^-ERR value is",
            "^-ERR value is out of range, must be positive"),
    Finding("HINCRBYFLOAT refuses a field that is no number with another text", r"\bHINCRBYFLOAT ",
            "^-ERR value is not a valid float", "^-ERR hash value is not a float"),
    Finding("INCRBYFLOAT and HINCRBYFLOAT take 1e5000 for infinity", r"INCRBYFLOAT ",
            "^-ERR .* NaN or Infinity", "^-ERR value is not a valid float"),
    Finding("COPY refuses an unknown option with a longer text", r"\bCOPY ",
            "^-ERR syntax error: COPY", "^-ERR syntax error"),
    Finding("SETRANGE refuses a large offset with a shorter text, and before the key's type",
            r"\bSETRANGE ", "^-ERR string exceeds maximum", "proto-max-bulk-len|^-WRONGTYPE"),
]


def explanation(step, sent, ours, theirs):
    """Returns the open finding that accounts for a difference, if there is one."""
    if SCRIPT_PLACE.covers(step, sent, ours, theirs) and is_error(theirs):
        if ours == Line(re.sub(SCRIPT_PLACE.theirs.encode(), b"", theirs.text)):
            return SCRIPT_PLACE
    return next((each for each in FINDINGS if each.covers(step, sent, ours, theirs)), None)


def may_have_diverged(finding, sent):
    """A script that stops at another call than in Redis has made other writes."""
    return finding.changes_data or bool(sent.calls) and finding is not SCRIPT_PLACE
