"""Uses locks and Pub/Sub through redis-py's cluster client, and prints the keys that it lists.

    python3 cluster_redis_py.py PORT
"""

import logging
import sys

from redis.cluster import RedisCluster

logging.disable()  # It would log the NOSCRIPT after which it loads a script.
cluster = RedisCluster("127.0.0.1", int(sys.argv[1]), decode_responses=True, socket_timeout=60)
for number in range(30):
    lock = cluster.lock(f"lock:{number}", timeout=600)
    assert lock.acquire(blocking=False)
    assert not cluster.lock(lock.name).acquire(blocking=False)
    lock.release()
    assert not lock.locked()

listener = cluster.pubsub()
listener.subscribe("news")
assert listener.get_message(timeout=60)["type"] == "subscribe"
cluster.publish("news", "hello")
assert listener.get_message(timeout=60)["data"] == "hello"

print(*cluster.scan_iter())
