"""For each line of its input, reads keys through redis-py's cluster client, and then lists all.

    python3 lister_redis_py.py PORT
"""

import logging
import sys

from redis.cluster import RedisCluster

logging.disable()  # It would log the MOVED.
cluster = RedisCluster("127.0.0.1", int(sys.argv[1]), decode_responses=True, socket_timeout=60)
for _ in sys.stdin:
    for number in range(200):
        assert cluster.get(f"key:{number}") == "1"
    print(*cluster.scan_iter(), flush=True)
