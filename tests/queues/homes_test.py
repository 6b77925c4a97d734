"""Homes through the Redis port, with real processes in two regions."""

import concurrent.futures
import itertools
import json
import re
import socket
import threading
import unittest

from tests.harness.checks import eventually
from tests.harness.home_case import HOME, JOBS, HomeCase
from tests.harness.web import fetch

FAR = "eu-west-1"
NEAR_WAN = "--wan-delay-ms 5"
AUTHORITY = "home/credentials/admin.keys"


def send(client, line):
    """Sends a command without waiting for its reply."""
    client.link.sendall(line.encode() + b"\r\n")


def subscriber(system, node, command, *channels, database=0):
    client = system.client(node, database)
    for channel in channels:
        client(command, channel)
    return client


def messages(client, count):
    """Returns the channel and the text of each of the next messages."""
    return [tuple(word.decode() for word in client.read().items[-2:]) for _ in range(count)]


class OneHomeTest(unittest.TestCase):
    """These tests share a system. The home of database 2 is restricted."""

    @classmethod
    def setUpClass(cls):
        cls.system = HomeCase()
        cls.addClassCleanup(cls.system.doCleanups)
        cls.system.setUp()
        cls.system.start_home(
            [3, 1], options=NEAR_WAN,
            placements=[f"closed: {{id: 3, replicas: {{{HOME}: 3}}, home: {HOME}, "
                        "restricted: true}"],
            namespaces=[JOBS, "resident: {id: 11, placement: closed, database: 2}",
                        "watched: {id: 12, placement: queues, database: 3, "
                        "notify_keyspace_events: KEA}"])

    def setUp(self):
        self.near, self.far = self.system.client("us-east-2"), self.system.client(FAR)

    def waiters(self):
        return sum(self.system.metric(node, "home_waiters") for node in self.system.nodes_in(HOME))

    def blocked_at(self, node, line):
        eventually(lambda: self.waiters() == 0)
        client = self.system.client(node)
        send(client, line)
        eventually(self.waiters)
        return client

    def test_a_job_reaches_a_blocked_worker_in_the_other_region(self):
        for producer, node in ((self.near, FAR), (self.far, "us-east-3")):
            worker = self.blocked_at(node, "BRPOP urgent mail 0")
            self.assertEqual(producer("LPUSH", "mail", "first", "second"), 2)
            self.assertEqual(worker.read().items, (b"mail", b"first"))
            self.assertEqual(producer("RPOP", "mail", 9).items, (b"second",))

    def test_a_waiter_that_has_disconnected_takes_nothing(self):
        for node in (FAR, "us-east-1"):
            gone = self.blocked_at(node, "BRPOP left 0")
            gone.link.shutdown(socket.SHUT_WR)
            self.assertRaises(ConnectionError, gone.read)
            self.near("LPUSH", "left", node)
            self.assertEqual(self.far("BRPOP", "left", 20).items, (b"left", node.encode()))

    def test_a_pop_that_is_under_way_is_put_back_only_if_its_client_has_gone(self):
        gone, reader = self.system.client(FAR), self.system.client(FAR)
        self.near.many([("RPUSH", "abandoned", "job"), ("RPUSH", "awaited", "job")])
        self.system.shell("meridian dev pause us-east-gw-1")
        send(reader, "LPOP awaited")
        reader.link.shutdown(socket.SHUT_WR)
        send(gone, "LPOP abandoned\r\nSET popped yes")
        gone.close()
        self.system.shell("meridian dev resume us-east-gw-1")
        self.assertEqual(reader.read(), b"job")
        eventually(lambda: self.near("EXISTS", "popped"))
        eventually(lambda: self.near("LLEN", "abandoned") == 1)
        self.assertEqual(self.far("BLPOP", "awaited", 1).text, b"*-1")

    def test_messages_cross_regions_in_order(self):
        for publisher, node in ((self.near, FAR), (self.far, "us-east-3")):
            listener = subscriber(self.system, node, "SUBSCRIBE", "news")
            publisher.many([("PUBLISH", "news", number) for number in range(50)])
            publisher("EVAL", "redis.call('PUBLISH', 'news', 50)", 0)
            self.assertEqual(messages(listener, 51), [("news", str(n)) for n in range(51)])
            listener.close()

    def test_subscribers_are_closed_after_a_gap(self):
        listener = subscriber(self.system, FAR, "SUBSCRIBE", "ticks")
        self.near("PUBLISH", "ticks", "before")
        self.assertEqual(messages(listener, 1), [("ticks", "before")])
        # The message dies with the gateway, which has taken it from its socket or never will.
        self.system.shell("meridian dev pause eu-west-gw-1")
        self.near("PUBLISH", "ticks", "lost")
        self.system.shell("meridian dev kill eu-west-gw-1 && meridian dev up")
        self.assertRaises(ConnectionError, listener.read)
        self.assertEqual(self.far("ECHO", "others stay"), b"others stay")
        listener = subscriber(self.system, FAR, "SUBSCRIBE", "ticks")
        self.near("PUBLISH", "ticks", "after")
        self.assertEqual(messages(listener, 1), [("ticks", "after")])

    def test_keyspace_notifications_reach_both_regions(self):
        listeners = [subscriber(self.system, node, "PSUBSCRIBE", "__key*@[03]__:*")
                     for node in (FAR, "us-east-1")]
        self.far("SET", "unwatched", "x")
        self.far.many([("SELECT", 3), ("RPUSH", "list", "x"), ("LPOP", "list"),
                       ("SET", "brief", "x", "PX", 100)])
        events = [("list", "rpush"), ("list", "lpop"), ("list", "del"), ("brief", "set"),
                  ("brief", "expire"), ("brief", "expired")]
        expected = [message for key, event in events for message in (
            (f"__keyspace@3__:{key}", event), (f"__keyevent@3__:{event}", key))]
        for listener in listeners:
            self.assertEqual(messages(listener, len(expected)), expected)

    def test_a_restricted_home_stays_in_its_region(self):
        listeners = [subscriber(self.system, node, "SUBSCRIBE", "gossip")
                     for node in ("us-east-1", FAR)]
        resident = self.system.client("us-east-2", 2)
        self.assertEqual(resident("LPUSH", "records", "private"), 1)
        for command in (("LPUSH", "records", "x"), ("LRANGE", "records", 0, -1), ("KEYS", "*"),
                        ("BRPOP", "records", 1), ("EVAL", "return redis.call('DBSIZE')", 0)):
            with self.assertRaisesRegex(OSError, "not held in region eu-west.*us-east"):
                self.system.client(FAR, 2)(*command)
        resident("PUBLISH", "gossip", "private")
        self.near("PUBLISH", "gossip", "public")
        self.assertEqual(messages(listeners[0], 2), [("gossip", "private"), ("gossip", "public")])
        self.assertEqual(messages(listeners[1], 1), [("gossip", "public")])
        self.assertEqual(resident("LRANGE", "records", 0, -1).items, (b"private",))

    def test_http_is_refused(self):
        for node, (method, path, body) in itertools.product((FAR, "us-east-1"), (
                ("GET", "kv/page", None), ("PUT", "kv/page", {"value": "x"}),
                ("GET", "keys", None))):
            with self.subTest(f"{method} {path} at {node}"):
                port = self.system.processes[node].http_port
                status, text = fetch(port, f"/ns/jobs/{path}", body, method)
                self.assertEqual(status, 400)
                self.assertIn("serves only the Redis port", text)
        self.assertEqual(self.near("EXISTS", "page"), 0)

    def test_a_list_command_elsewhere_names_the_home(self):
        with self.assertRaisesRegex(OSError, "database 0 has one"):
            self.system.client(FAR, 1)("LPUSH", "mail", "x")


class FailoverTest(HomeCase):
    def produce(self, client, counts):
        while not self.is_over.is_set():
            counts.append(client("INCR", "count"))
            client("LPUSH", "jobs", counts[-1])

    @staticmethod
    def work(client, jobs):
        while (job := client("BRPOP", "jobs", 0).items[1]) != b"end":
            jobs.append(int(job))

    def test_a_killed_sequencer_causes_no_error_loss_or_repeat(self):
        self.start_home([3, 1], options=NEAR_WAN)
        sequencer = self.sequencer()
        nodes = [node for node in (*self.nodes_in(HOME), FAR, FAR) if node != sequencer] * 2
        counts, jobs = [[] for _ in nodes], [[] for _ in nodes]
        self.is_over = threading.Event()
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(2 * len(nodes)))
        self.addCleanup(self.is_over.set)
        producers = [pool.submit(self.produce, self.client(node), own)
                     for node, own in zip(nodes, counts)]
        workers = [pool.submit(self.work, self.client(node), own) for node, own in zip(nodes, jobs)]

        def await_progress():
            goals = [len(own) + 10 for own in counts + jobs]
            eventually(lambda: any(task.done() for task in producers + workers) or all(
                len(own) >= goal for own, goal in zip(counts + jobs, goals)))

        await_progress()
        self.shell(f"meridian dev kill {sequencer}")
        await_progress()
        self.is_over.set()
        for producer in producers:
            producer.result()
        self.client(FAR)("LPUSH", "jobs", *["end"] * len(workers))
        for worker in workers:
            worker.result()
        expected = list(range(1, int(self.client(FAR)("GET", "count")) + 1))
        self.assertEqual(sorted(itertools.chain(*counts)), expected)
        self.assertEqual(sorted(itertools.chain(*jobs)), expected)
        self.assertEqual(self.client(FAR)("LLEN", "jobs"), 0)
        self.assertGreater(sum(self.metric(node, "home_repeats_total") for node in set(nodes)), 0)


class WithoutAHomeTest(HomeCase):
    settings = (*HomeCase.settings, "pubsub: regional")

    def test_the_advised_lines_and_global_pubsub_work_when_applied(self):
        self.start_system([1, 1], options=NEAR_WAN)
        near = self.client("us-east-1", 1)
        with self.assertRaises(OSError) as refusal:
            near("LPUSH", "mail", "x")
        placement, namespace = re.findall(r"`(\w+: \{.*?\})`", str(refusal.exception))
        listener = subscriber(self, FAR, "SUBSCRIBE", "news", database=1)
        near("PUBLISH", "news", "regional")

        text = (self.folder / "topology.yaml").read_text().replace("epoch: 1", "epoch: 2")
        text = text.replace("placements:\n", f"placements:\n  {placement}\n")
        text = text.replace("namespaces:\n", f"namespaces:\n  {namespace}\n")
        (self.folder / "next.yaml").write_text(text.replace("regional", "global"))
        self.shell("meridian topology apply next.yaml --version 2 --watch")
        database = int(re.search(r"database: (\d+)", namespace)[1])
        self.assertEqual(eventually(lambda: self.client("us-east-1", database)("LPUSH", "mail", 7)),
                         1)
        self.assertEqual(eventually(lambda: self.client(FAR, database)("RPOP", "mail")), b"7")
        near("PUBLISH", "news", "global")
        self.assertEqual(messages(listener, 1), [("news", "global")])


class TokensTest(HomeCase):
    def login(self, holder, rights):
        token = self.shell(f"meridian credentials token {holder} {rights} 2>/dev/null").strip()
        client = self.client(FAR, authority=AUTHORITY)
        client("AUTH", token)
        return client

    def refused(self, client, *commands, reason="NOPERM"):
        for command in commands:
            with self.subTest(command), self.assertRaisesRegex(OSError, reason):
                client(*command)

    def test_tokens_hold_from_another_region(self):
        self.start_home([1, 1], options=f"--encrypted {NEAR_WAN}",
                        namespaces=[JOBS, "payroll: {id: 11, placement: queues, database: 2}"])
        writer, reader = self.login("writer", "--role write"), self.login("reader", "--role read")
        narrow = self.login("narrow", "--role write --namespace jobs")
        self.refused(self.client(FAR, authority=AUTHORITY), ("LLEN", "mail"), reason="NOAUTH")
        writer.many([("SELECT", 2), ("SET", "pay", 100), ("SELECT", 0), ("LPUSH", "mail", "a")])

        self.assertEqual(reader("LRANGE", "mail", 0, -1).items, (b"a",))
        self.refused(reader, ("LPUSH", "mail", "x"), ("BRPOP", "mail", 1), ("MOVE", "mail", 2),
                     ("SORT", "mail", "ALPHA", "STORE", "sorted"))
        self.refused(reader, ("EVAL", "return redis.call('RPOP', 'mail')", 0),
                     reason="NOPERM|read-only")

        self.assertEqual(narrow("LPUSH", "mail", "b"), 2)
        self.refused(narrow, ("MOVE", "mail", 2), ("COPY", "mail", "copy", "DB", 2),
                     ("EVAL", "return redis.call('MOVE', 'mail', 2)", 0),
                     reason="NOPERM|namespace")
        self.assertEqual(narrow("PUBLISH", "news", "x"), 0)
        self.refused(narrow, ("EVAL", "redis.call('SELECT', 2) return redis.call('GET', 'pay')", 0),
                     reason="(?i)NOPERM|not allowed|select")
        with self.assertRaisesRegex(OSError, "NOPERM"):
            narrow.many([("SELECT", 2), ("GET", "pay")])

        self.assertEqual(writer("KEYS", "*").items, (b"mail",))
        self.assertEqual(writer("LRANGE", "mail", 0, -1).items, (b"b", b"a"))
        self.assertEqual(writer.many([("SELECT", 2), ("KEYS", "*")])[1].items, (b"pay",))

    def test_a_flush_in_a_script_needs_its_rights_and_is_audited(self):
        self.start_home([1, 1], options=f"--encrypted {NEAR_WAN}", namespaces=[
            "jobs: {id: 10, placement: queues, database: 0, allow_flush: true}",
            "payroll: {id: 11, placement: queues, database: 2}",
            "scratch: {id: 12, placement: queues, database: 3, allow_flush: true}"])
        writer, reader = self.login("writer", "--role write"), self.login("reader", "--role read")
        narrow = self.login("narrow", "--role write --namespace jobs")

        def flush(database):
            return "EVAL", f"redis.call('SELECT', {database}) return redis.call('FLUSHDB')", 0

        for database in (3, 2, 0):
            writer.many([("SELECT", database), ("SET", "a", 1)])
        self.refused(writer, flush(2), reason="allow_flush")
        self.refused(narrow, flush(3))
        self.refused(reader, flush(0), reason="NOPERM|read-only")
        with self.assertRaisesRegex(OSError, "NOPERM|EXECABORT"):
            reader.many([("MULTI",), ("FLUSHDB",), ("EXEC",)])
        self.assertEqual(writer("DBSIZE"), 1)

        writer(*flush(3))
        narrow.many([("MULTI",), ("FLUSHDB",), ("EXEC",)])
        for database, keys in ((0, 0), (2, 1), (3, 0)):
            self.assertEqual(writer.many([("SELECT", database), ("DBSIZE",)])[1], keys)
        events = json.loads(self.shell("meridian events --json"))["events"]
        self.assertEqual(
            sorted((one["who"], one["detail"]) for one in events if one["action"] == "flush"),
            [("narrow", "namespace jobs"), ("writer", "namespace scratch")])


if __name__ == "__main__":
    unittest.main()
