"""The console in Chromium, against systems that run: tests/console/story.mjs says what is seen and done.

    tests/run tests/console/console_test.py build/release/bin [FOLDER]      screenshots go to FOLDER
"""

import subprocess
import sys
from pathlib import Path

from clients.conformance.system import stage

HERE = Path(__file__).resolve().parent


def play(story, system, **more):
    """Runs a story, which may use `meridian` on the system."""
    ports = {f"PORT_{name.upper().replace('-', '_')}": str(of_nodes[0]) for name, of_nodes in system.ports.items()}
    environment = {**system.box.environment, **ports, **more,
                   "MERIDIAN": str(system.box.binaries / "meridian"), "TOPOLOGY": str(system.box.topology),
                   "SCREENSHOTS": sys.argv[2] if len(sys.argv) > 2 else ""}
    subprocess.run(["node", HERE / "story.mjs", story], env=environment, check=True, timeout=200)


def main():
    with stage(sys.argv[1]) as system:
        play("outages", system)
    with stage(sys.argv[1], is_encrypted=True) as system:
        play("token", system, TOKEN=system.names["reader's token"],
             NARROW_TOKEN=system.meridian("credentials", "token", "narrow", "--namespace", "default"))


if __name__ == "__main__":
    main()
