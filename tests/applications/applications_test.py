"""Two applications begin in a home, and take the advice of `meridian advise` while they serve.

Each has an instance in each of three regions, and one URL. The test prints the times of their
pages before and afterwards, but judges only counts.

    scripts/nightly --only applications
"""

import contextlib
import itertools
import json
import operator
import statistics
import time
import unittest
from collections import Counter
from pathlib import Path

from tests.applications.load import Browser, Load, Site, Visits, announce, lock, order
from tests.harness.checks import PATIENCE_SECONDS, eventually, poll, wait_until
from tests.harness.home_case import HOME, HomeCase
from tests.harness.layout import REGIONS
from tests.harness.resp import Connection
from tests.harness.sandbox import all_follow
from tests.harness.servers import running

FOLDER = Path(__file__).resolve().parent
# Another Python on PATH would not find Debian's packages.
PYTHON = ("/usr/bin/python3", "-B")
WORKERS = {
    "Express": ("node", FOLDER / "express_worker.mjs"),
    "Django": (*PYTHON, "-m", "celery", "--app", "django_app", "worker", "--pool", "solo"),
}
SERVERS = {
    "Express": ("node", FOLDER / "express_app.mjs"),
    "Django": (*PYTHON, FOLDER / "django_app.py", "runserver", "--noreload"),
}
SITES = [Site(application, region) for application in SERVERS for region in REGIONS]
SOCKET_SITES = [site for site in SITES if site.application == "Express"]
PLACEMENT = (f"ordered: {{id: 2, home: {HOME}, survives: region, "
             f"replicas: {{{', '.join(f'{region}: 1' for region in REGIONS)}}}}}")
NAMESPACE = "app: {id: 10, placement: ordered, database: 0}"
# This region is never cut off, so no job is in the hands of a worker that loses its home.
SAFE_REGION = "eu-west"
SAMPLE_SECONDS = 30
SERVING_SECONDS = 300
PAGES = 20
TIMED_PAGES = 50


class ApplicationsTest(HomeCase):
    def setUp(self):
        super().setUp()
        self.start_system([1, 1, 1], [PLACEMENT], [NAMESPACE], "--wan-delay-ms 40")
        self.await_standbys()
        for site in SITES:
            self.enterContext(self.program(site, "server", *SERVERS[site.application], site.port))
        for site in SOCKET_SITES:
            self.enterContext(
                self.program(site, "browser", "node", FOLDER / "express_browser.mjs", site.port))
        for site in SITES:
            eventually(lambda: Browser().get(site, "/views") == 0)
        self.visits = Visits(SITES)
        self.pages = Load(self.visits, SITES)
        self.orders = Load(order, SITES)
        self.locks = Load(lock, SITES)
        self.news = Load(announce, SOCKET_SITES)

    def test_pages_become_local_and_all_else_keeps_one_order(self):
        with self.pages.running():
            for region, requests in self.home_requests_of_pages("before, alone").items():
                self.assertGreaterEqual(requests, TIMED_PAGES * len(SERVERS), region)
            self.await_sockets()
            with self.business(REGIONS), self.news.running():
                self.time_pages("before, beside orders")
                self.take_advice()
                self.time_pages("after, beside orders")
            for load in (self.pages, self.orders, self.locks, self.news):
                self.assertEqual(load.failures(), [], self.logs())
            self.check_news()
            self.assertEqual(self.home_requests_of_pages("after, alone"), dict.fromkeys(REGIONS, 0))
            with self.business([SAFE_REGION]):
                self.cut_off("ap-south")
                self.cut_off(HOME)
            self.await_sockets()
        self.assertEqual(self.pages.failures(), [], self.logs())
        self.check_sessions()

    def program(self, site, role, *command):
        variables = {**self.box.environment, "PYTHONPATH": str(FOLDER), "REGION": site.region,
                     "REDIS_URL": f"{self.url_of(f'{site.region}-1')}/0"}
        return running([str(word) for word in command], self.folder, variables,
                       f"{site.application}-{site.region}-{role}.out")

    def logs(self):
        return self.box.logs() + "".join(f"\n== {log.name}\n{log.read_text()[-1500:]}"
                                         for log in sorted(self.folder.glob("*.out")))

    def noted(self, name):
        """Counts the lines that the programs have written to a file."""
        path = self.folder / name
        return Counter(path.read_text().split() if path.exists() else [])

    def await_standbys(self):
        wait_until(lambda: all_follow(self.box.home_status("ordered")), "the standbys to follow")

    def await_sockets(self):
        for site in SOCKET_SITES:
            eventually(lambda: announce(site)[1] == sorted(REGIONS))

    def await_served(self, load, count, sites=SITES):
        """Returns what was served from now on, once each of the sites has that many."""
        since = time.monotonic()
        if not poll(lambda: all(len(load.served(site, since)) >= count for site in sites),
                    SERVING_SECONDS):
            self.fail(f"not all of {sites} serve: {load.failures()[-5:]}{self.logs()}")
        return {site: load.served(site, since) for site in sites}

    @contextlib.contextmanager
    def business(self, regions_of_workers):
        """Orders are placed and locks taken everywhere during the block, and checked after it."""
        with contextlib.ExitStack() as cleanup:
            workers = [
                cleanup.enter_context(self.program(site, "worker", *WORKERS[site.application]))
                for site in SITES if site.region in regions_of_workers]
            with self.orders.running(), self.locks.running():
                self.await_served(self.orders, 1)
                yield
            for application in SERVERS:
                self.await_jobs(application)
            # A worker that is killed before it has marked its job as done causes a second run.
            for worker in workers:
                worker.terminate()
            for worker in workers:
                self.assertEqual(worker.wait(PATIENCE_SECONDS), 0, self.logs())
        for application in SERVERS:
            self.check_orders(application)
            self.check_locks(application)

    def await_jobs(self, application):
        ids = set(map(str, self.orders.answers(application)))
        lost = poll(lambda: ids - self.noted(f"{application}.jobs").keys(), until=operator.not_)
        self.assertEqual(lost, set(), f"{application} lost jobs{self.logs()}")

    def home_requests_of_pages(self, when):
        """The metric counts all clients of a node, so this is for times without `business`."""
        def totals():
            return {region: self.metric(f"{region}-1", "home_requests_total") for region in REGIONS}

        before = totals()
        self.time_pages(when)
        return {region: total - before[region] for region, total in totals().items()}

    def time_pages(self, when):
        for site, pages in self.await_served(self.pages, TIMED_PAGES).items():
            tenths = statistics.quantiles([page.seconds * 1000 for page in pages], n=10)
            print(f"{site}, {when}: median {tenths[4]:.0f} ms, "
                  f"90th percentile {tenths[8]:.0f} ms, of {len(pages)} pages", flush=True)

    def take_advice(self):
        report = self.box.run("advise", "--seconds", str(SAMPLE_SECONDS), "--json")
        lines = json.loads(report)["lines"]
        print(lines, flush=True)
        heading, entries = lines.split("\n", 1)
        self.assertEqual(heading, "namespaces:")
        # The namespaces are the last section of the file.
        edited = self.folder / "next.yaml"
        edited.write_text(self.box.topology.read_text().replace("epoch: 1", "epoch: 2") + entries)
        self.box.run("topology", "apply", edited, "--version", "2", "--yes", "--watch")

    def cut_off(self, region):
        others = [other for other in REGIONS if other != region]
        began = time.monotonic()
        earlier_failures = len(self.orders.failures())
        for other in others:
            self.box.run("dev", "cut", region, other)

        def is_refused():
            with Connection.to_port(self.processes[f"{region}-1"].redis_port, seconds=1) as client:
                return "is cut off from the home" in repr(client.call("GET", "ids:order"))

        eventually(is_refused)
        self.await_served(self.pages, PAGES)
        self.await_served(self.orders, 3, [site for site in SITES if site.region in others])
        here = {site for site in SITES if site.region == region}
        wait_until(lambda: here <= {one.site for one in self.orders.failures()[earlier_failures:]},
                   f"orders to fail in {region}")
        self.assertEqual({one.site for one in self.orders.failures()[earlier_failures:]}, here,
                         self.logs())
        for site in SITES:
            # A page that was under way at the cut counts too.
            longest = max(page.seconds for page in self.pages.served(site)
                          if page.began + page.seconds > began)
            print(f"{site}, with {region} cut off: the longest page took {longest:.1f} s")
        for other in others:
            self.box.run("dev", "heal", region, other)
        self.await_standbys()
        self.await_served(self.orders, 3)

    def check_orders(self, application):
        """An order that has failed may have taken an id, and its job may run."""
        ids = Counter(map(str, self.orders.answers(application)))
        failed = sum(one.site.application == application for one in self.orders.failures())
        self.assertEqual(max(ids.values()), 1, f"{application} gave an id twice")
        self.assertLessEqual(max(map(int, ids)), len(ids) + failed, f"{application} skipped ids")
        jobs = self.noted(f"{application}.jobs")
        self.assertEqual(max(jobs.values()), 1, f"{application} ran a job twice")
        print(f"{application}: {len(ids)} ids and jobs, and {failed} failed orders", flush=True)

    def check_locks(self, application):
        answers = self.locks.answers(application)
        self.assertIn(False, answers, f"nobody had to do without the lock of {application}")
        holders = {one.site for one in self.locks.outcomes if one.answer}
        self.assertLessEqual({site for site in SITES if site.application == application}, holders)
        # All processes read the clock of this machine.
        times = (map(float, line.split(","))
                 for line in self.noted(f"{application}.holds").elements())
        holds = sorted((since, until) for since, until in times if since < until)
        self.assertGreaterEqual(len(holds), len(REGIONS))
        for earlier, later in itertools.pairwise(holds):
            self.assertLessEqual(earlier[1], later[0], f"{application} gave its lock twice")
        print(f"{application}: {len(holds)} locks were given, and {answers.count(False)} refused")

    def check_news(self):
        texts, regions = zip(*self.news.answers("Express"))
        self.assertEqual(set(map(tuple, regions)), {tuple(sorted(REGIONS))})
        for region in REGIONS:
            heard = poll(lambda: self.noted(f"{region}.news"), until=Counter(texts).__le__)
            self.assertEqual([text for text in texts if heard[text] != 1], [], region)
        print(f"socket.io: {len(texts)} broadcasts have reached all regions", flush=True)

    def check_sessions(self):
        """Every visitor comes back, in both other regions."""
        for origin, visitors in self.visits.visitors.items():
            for visitor, region in itertools.product(visitors, REGIONS.keys() - {origin.region}):
                site = Site(origin.application, region)
                views = poll(lambda: visitor.get(site, "/views"), until=visitor.views.__eq__)
                self.assertEqual(views, visitor.views, f"a visitor of {origin} at {site}")
        print(f"{sum(map(len, self.visits.visitors.values()))} sessions are in all regions")


if __name__ == "__main__":
    unittest.main()
