"""Runs the code of docs/clients/*.md, against a system that it starts: does it print what the comments say?

    tests/run clients/conformance/pages.py BINARIES

A block that begins with "no-run" is only to be read.
"""

import re
import subprocess
import sys

from clients.conformance.conformance import FOLDER
from clients.conformance.system import stage

SOURCE = FOLDER.parent.parent
PATIENCE_SECONDS = 60
# Of each page: its blocks, how to run them, and what comes before a comment.
PAGES = {
    "javascript": ("js", ["node", "--input-type=module"], "//"),
    "python": ("python", ["python3", "-B"], "#"),
}


def code_of(page, language, ports):
    """All its blocks, with the ports of the system and the clients of this tree."""
    text = (SOURCE / f"docs/clients/{page}.md").read_text(encoding="utf-8")
    code = "".join(re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE))
    code = code.replace('"meridian-client"', f'"{SOURCE}/clients/js/index.js"')
    near, far = ports["us-east"], ports["eu-west"]
    code = re.sub(r":710([123])\b", lambda match: f":{near[int(match.group(1)) - 1]}", code)
    return re.sub(r":720[123]\b", f":{far[0]}", code)


def is_right(page, language, command, comment, ports):
    code = code_of(page, language, ports)
    wanted = re.findall(rf"(?:print|console\.log)\(.* {comment} (.*)$", code, re.MULTILINE)
    ended = subprocess.run(command, input=code, cwd=SOURCE / "clients/python", capture_output=True, text=True,
                           timeout=PATIENCE_SECONDS, check=False)
    told = ended.stdout.splitlines()
    if ended.returncode == 0 and wanted and told == wanted:
        print(f"ok  docs/clients/{page}.md")
        return True
    print(f"failed  docs/clients/{page}.md\n    wanted {wanted}\n    told   {told}\n{ended.stderr}")
    return False


def main():
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    with stage(sys.argv[1]) as system:
        right = [is_right(page, *how, system.ports) for page, how in PAGES.items()]
    if not all(right):
        sys.exit(1)


if __name__ == "__main__":
    main()
