"""Producers and workers in three regions move jobs through kills, pauses and cuts.

    tests/run tests/queues/faults_test.py

FaultsTest ends once every kind of fault has happened and MERIDIAN_QUEUE_JOBS (100,000) are
acknowledged. MERIDIAN_QUEUE_RATE (400) limits the jobs a second, and MERIDIAN_QUEUE_SEED chooses
the faults.
"""

import concurrent.futures
import contextlib
import itertools
import os
import random
import threading
import time
import unittest

from tests.harness.checks import eventually
from tests.harness.home_case import HOME, HomeCase
from tests.harness.layout import REGIONS
from tests.harness.resp import Connection, Many, array, is_error
from tests.queues.job_ledger import JobLedger, Outage

JOBS = int(os.environ.get("MERIDIAN_QUEUE_JOBS", 100_000))
JOBS_PER_SECOND = int(os.environ.get("MERIDIAN_QUEUE_RATE", 400))
SEED = int(os.environ.get("MERIDIAN_QUEUE_SEED", time.time()))
WORKERS_PER_NODE = 5
PIPELINE = 8
# The home puts an unconfirmed pop back after a minute, and its sweep takes a moment more.
PUT_BACK_SECONDS = 75
PATIENCE_SECONDS = 120
FAR_REGIONS = [region for region in REGIONS if region != HOME]


class FaultsTest(HomeCase):
    def keep_calling(self, node, step, is_over):
        """Connects again whenever the node has closed the connection, as clients do."""
        while not is_over.is_set():
            with contextlib.suppress(ConnectionError), contextlib.closing(
                    Connection.to_port(self.processes[node].redis_port)) as link:
                link.link.settimeout(PATIENCE_SECONDS)
                while not is_over.is_set():
                    step(link, node)
            time.sleep(0.2)

    def produce(self, link, _):
        time.sleep(PIPELINE * len(self.nodes) / JOBS_PER_SECOND)
        jobs = [next(self.numbers) for _ in range(PIPELINE)]
        try:
            replies = link.pipeline([(b"LPUSH", b"jobs", b"%d" % job) for job in jobs])
        except ConnectionError:
            self.ledger.uncertain.extend(jobs)
            raise
        for job, reply in zip(jobs, replies):
            if not is_error(reply):
                self.ledger.acknowledged.append(job)
            elif b"perhaps done" in reply.text:
                self.ledger.uncertain.append(job)
        self.errors.update(repr(reply) for reply in replies if is_error(reply))

    def work(self, link, node):
        reply = link.call(b"BRPOP", b"jobs", b"5")
        if isinstance(reply, Many):
            self.ledger.deliveries.append((int(reply.items[1]), node, time.monotonic()))
        elif is_error(reply):
            self.errors.add(repr(reply))
            time.sleep(0.2)

    def disturb(self, command, undo, seconds, failed_nodes=()):
        print(f"{time.strftime('%T')} {len(self.ledger.acknowledged):7} jobs: {command} "
              f"for {seconds:.0f} s", flush=True)
        outage = Outage(list(failed_nodes), time.monotonic())
        self.ledger.outages.append(outage)
        self.shell(f"meridian dev {command}")
        time.sleep(seconds)
        outage.ended = time.monotonic()
        self.shell(f"meridian dev {undo}")

    def kill(self, name):
        self.disturb(f"kill {name}", "up", self.dice.uniform(1, 6), [name])

    def pause(self, name):
        self.disturb(f"pause {name}", f"resume {name}", self.dice.uniform(2, 10))

    def cut(self, regions, options=""):
        link = " ".join(self.dice.sample(regions, 2))
        self.disturb(f"cut {link}{options}", f"heal {link}", self.dice.uniform(2, 12))

    def cut_off(self, region):
        """Gateways could relay through a third region, so both of its links are cut."""
        def both(verb):
            return " && meridian dev ".join(f"{verb} {region} {other}"
                                            for other in REGIONS if other != region)

        self.disturb(both("cut"), both("heal"), PUT_BACK_SECONDS, self.nodes_in(region))

    def faults(self):
        """Returns each kind once, in a random order. The long cut comes only in the first round."""
        far = self.dice.choice(FAR_REGIONS)
        faults = [lambda: self.cut([HOME, far]), lambda: self.cut([HOME, far], " --one-way")]
        for act, victim in itertools.product((self.kill, self.pause), (
                self.sequencer, lambda: self.dice.choice(self.nodes_in(HOME)),
                lambda: self.dice.choice(self.nodes_in(far)),
                lambda: f"{self.dice.choice([HOME, far])}-gw-1")):
            faults.append(lambda act=act, victim=victim: act(victim()))
        if not self.ledger.outages:
            faults.append(lambda: self.cut_off(far))
        return self.dice.sample(faults, len(faults))

    def await_work_at_every_node(self, tasks):
        known = len(self.ledger.deliveries)
        eventually(lambda: any(task.done() for task in tasks) or {
            node for _, node, _ in self.ledger.deliveries[known:]} == set(self.nodes))
        for task in tasks:
            if task.done():
                task.result()

    def test_no_job_is_lost_or_repeated_without_an_excuse(self):
        print(f"MERIDIAN_QUEUE_SEED={SEED}", flush=True)
        self.start_home([3, 3, 3])
        self.nodes = [node for region in REGIONS for node in self.nodes_in(region)]
        self.dice, self.numbers = random.Random(SEED), itertools.count()
        self.ledger, self.errors = JobLedger(), set()
        is_produced, is_worked_off = threading.Event(), threading.Event()
        pool = self.enterContext(
            concurrent.futures.ThreadPoolExecutor(len(self.nodes) * (1 + WORKERS_PER_NODE)))
        self.addCleanup(is_produced.set)
        self.addCleanup(is_worked_off.set)
        producers = [pool.submit(self.keep_calling, node, self.produce, is_produced)
                     for node in self.nodes]
        workers = [pool.submit(self.keep_calling, node, self.work, is_worked_off)
                   for node in self.nodes * WORKERS_PER_NODE]
        try:
            while len(self.ledger.acknowledged) < JOBS or not self.ledger.outages:
                for fault in self.faults():
                    self.await_work_at_every_node(producers + workers)
                    fault()
            self.await_work_at_every_node(producers + workers)
            is_produced.set()
            for producer in producers:
                producer.result()
            # Whatever the home still puts back, rightly or not, has to reach the ledger.
            time.sleep(PUT_BACK_SECONDS)
            eventually(lambda: self.client(f"{HOME}-1")("LLEN", "jobs") == 0, 600)
            is_worked_off.set()
            for worker in workers:
                worker.result()
        finally:
            print(self.ledger.summary(), *sorted(self.errors)[:20], sep="\n", flush=True)
        self.assertEqual(self.ledger.violations()[:20], [], self.box.logs())


class IdleWorkerTest(HomeCase):
    def test_a_blocked_command_outlasts_a_long_cut(self):
        """An error would end the workers of RQ, which expect only closed connections."""
        self.start_home([1, 1])
        idle, new = self.client("eu-west-1"), self.client("eu-west-1")
        idle.link.sendall(b"BRPOP jobs 0\r\n")
        eventually(lambda: self.metric("eu-west-1", "home_requests_total") >= 2)
        self.shell("meridian dev cut us-east eu-west")
        # A first request may pop, and later ones only look. That one is given up after 30 s.
        new.link.sendall(b"BRPOP others 0\r\n")
        eventually(lambda: self.metric("eu-west-1", "home_requests_unanswered_total") >= 9)
        self.shell("meridian dev heal us-east eu-west")
        for worker, queue in ((idle, b"jobs"), (new, b"others")):
            self.client("us-east-1")("LPUSH", queue, "first")
            self.assertEqual(worker.read(), array(queue, b"first"))


if __name__ == "__main__":
    unittest.main()
