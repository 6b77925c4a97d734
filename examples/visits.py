#!/usr/bin/env python3
"""A counter service that loses no visit and counts none twice.

    python3 examples/visits.py visit home         counts one visit, and prints how many there were
    python3 examples/visits.py show home

The client asks the nearest region, and another one when that is gone. A request that got no answer may have
been counted all the same; because each has an id, it is simply sent again, anywhere.
REGIONS names a node of each region: REGIONS="http://127.0.0.1:7101 http://127.0.0.1:7201"
"""

import os
import sys

from meridian import Client, MeridianError  # examples/meridian is a link to the client

NODES = os.environ.get(
    "REGIONS", "http://127.0.0.1:7101 http://127.0.0.1:7201 http://127.0.0.1:7301"
).split()


def main():
    if len(sys.argv) != 3 or sys.argv[1] not in ("visit", "show"):
        print(__doc__)
        return 2
    command, page = sys.argv[1:]
    visits = Client({node: [node] for node in NODES}).namespace().counter("visits:" + page)
    try:
        print(visits.add() if command == "visit" else visits.value())
    except MeridianError as error:
        print(error, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
