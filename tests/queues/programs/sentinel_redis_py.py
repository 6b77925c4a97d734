"""Writes each line of its input, and prints the node that redis-py is connected to.

    python3 sentinel_redis_py.py SENTINEL_PORT...
"""

import sys

from redis.backoff import ConstantBackoff
from redis.exceptions import ConnectionError as RedisConnectionError
from redis.retry import Retry
from redis.sentinel import Sentinel

sentinel = Sentinel([("127.0.0.1", int(port)) for port in sys.argv[1:]], min_other_sentinels=2)
master = sentinel.master_for("mymaster", retry=Retry(ConstantBackoff(0.2), 100),
                             retry_on_error=[RedisConnectionError])
for job in sys.stdin:
    master.sadd("done:redis-py", job.strip())
    print(master.info("server")["node"], flush=True)
