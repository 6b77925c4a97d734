"""Keeps writing with the client that a file of settings makes, and prints its node each time.

    python3 following.py SETTINGS
"""

import runpy
import sys
import time

from redis.exceptions import RedisError

client = runpy.run_path(sys.argv[1])["client"]
while True:
    try:
        client.incr("writes")
        print(client.info("server")["node"], flush=True)
    except RedisError as error:
        print(repr(error), file=sys.stderr)
    time.sleep(0.2)
