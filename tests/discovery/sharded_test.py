"""With `redis_cluster: sharded`, a client that asks every master finds each key once.

    tests/run tests/discovery/sharded_test.py
"""

import shlex
import subprocess
import unittest
from pathlib import Path

from tests.harness.checks import eventually
from tests.harness.home_case import HomeCase
from tests.harness.resp import plain

KEYS = [f"key:{number}" for number in range(200)]
PROGRAM = shlex.quote(str(Path(__file__).resolve().with_name("cluster_redis_py.py")))
LISTER = Path(__file__).resolve().with_name("lister_redis_py.py")
MERGED, AT_HOME = 0, 2


def scan(link):
    cursor, keys = link.text("SCAN 0 COUNT 7")
    while cursor != "0":
        cursor, more = link.text(f"SCAN {cursor} COUNT 7")
        keys += more
    return keys


class ShardedTest(HomeCase):
    maxDiff = None
    settings = ("partitions: 16", "redis_cluster: sharded")

    def await_map(self, links, master_count):
        def common_map():
            first, *others = [link.text("CLUSTER SLOTS") for link in links.values()]
            masters = {port for _, _, (_, port, *_) in first}
            is_whole = masters <= set(links) and len(masters) == master_count
            return is_whole and all(other == first for other in others) and first

        return eventually(common_map)

    def check_listings(self, nodes, database):
        links = {self.processes[node].redis_port: self.client(node, database) for node in nodes}
        slots = self.client(nodes[0]).many(("CLUSTER", "KEYSLOT", key) for key in KEYS)
        ranges = self.await_map(links, 1 if database == AT_HOME else len(nodes))
        listed = []
        for port, link in links.items():
            own = [key for key, slot in zip(KEYS, slots) for first, last, master in ranges
                   if first <= slot <= last and master[1] == port]
            self.assertCountEqual(scan(link), own)
            self.assertCountEqual(link.text("KEYS *"), own)
            self.assertEqual(link("DBSIZE"), len(own))
            # In a home, the commands of a pipeline can share one step.
            read = ("GET", KEYS[0])
            _, size, _, (_, page), keys, value = map(plain, link.many(
                [read, ("DBSIZE",), read, ("SCAN", 0, "COUNT", 1000), ("KEYS", "key:*"), read]))
            self.assertEqual((size, sorted(keys), value), (len(own), sorted(own), "1"))
            self.assertLessEqual(set(page), set(own))
            listed += keys
        self.assertCountEqual(listed, KEYS)

    def test_the_masters_add_up_with_and_without_a_home_and_a_node(self):
        self.start_home([3], namespaces=[
            f"merged: {{id: 9, placement: everywhere, policy: lww, database: {MERGED}}}",
            f"jobs: {{id: 10, placement: queues, database: {AT_HOME}}}"])
        nodes = self.nodes_in("us-east")
        for database in MERGED, AT_HOME:
            self.client(nodes[0], database).many(("SET", key, 1) for key in KEYS)
            self.check_listings(nodes, database)
        self.assertCountEqual(self.shell(f"/usr/bin/python3 -B {PROGRAM} 7132").split(), KEYS)

        port = self.client(nodes[0], AT_HOME).text("CLUSTER SLOTS")[0][2][1]
        [dead] = [node for node in nodes if self.processes[node].redis_port == port]
        self.shell(f"meridian dev kill {dead}")
        nodes.remove(dead)
        for database in MERGED, AT_HOME:
            self.check_listings(nodes, database)

        cluster = self.enterContext(subprocess.Popen(
            ["/usr/bin/python3", "-B", LISTER, str(self.processes[nodes[0]].redis_port)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1))

        def lists_all():
            print(file=cluster.stdin)
            return sorted(cluster.stdout.readline().split()) == sorted(KEYS)

        self.assertTrue(lists_all())
        self.shell(f"meridian dev restart {dead}")
        self.check_listings([*nodes, dead], MERGED)
        eventually(lists_all)

    def test_the_masters_counts_of_subscribers_add_up(self):
        self.start_home([3])
        nodes = self.nodes_in("us-east")
        for node in nodes[0], nodes[0], nodes[1]:
            self.client(node)("SUBSCRIBE", "news")
        self.assertEqual([self.client(node).text("PUBSUB NUMSUB news")[1] for node in nodes],
                         [2, 1, 0])


if __name__ == "__main__":
    unittest.main()
