"""The users of the applications, and a record of what they were told."""

import contextlib
import itertools
import json
import random
import threading
import time
import urllib.request
from dataclasses import dataclass

from tests.harness.checks import PATIENCE_SECONDS, require
from tests.harness.layout import HOST, REGIONS

ARTICLES = 3
PAGES_OF_A_VISIT = 10
PAUSE_SECONDS = 0.2
numbers = itertools.count(1)


@dataclass(frozen=True)
class Site:
    """One instance of an application."""
    application: str
    region: str

    def __str__(self):
        return f"{self.application} in {self.region}"

    @property
    def port(self):
        return REGIONS[self.region] + {"Express": 80, "Django": 81}[self.application]


@dataclass(frozen=True)
class Outcome:
    site: Site
    began: float
    seconds: float
    answer: object
    error: Exception | None


class Browser:
    def __init__(self):
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                                  urllib.request.HTTPCookieProcessor())

    def get(self, site, path):
        with self.opener.open(f"http://{HOST}:{site.port}{path}", None, PATIENCE_SECONDS) as answer:
            return json.load(answer)


class Visitor(Browser):
    """Knows how many pages its session and its rate limit must have counted."""

    def __init__(self):
        super().__init__()
        self.number = next(numbers)
        self.views = 0

    def view_page(self, site):
        article = random.randrange(ARTICLES)
        self.views += 1
        page = self.get(site, f"/page?visitor={self.number}&article={article}")
        expected = {"views": self.views, "text": f"Article {article}"}
        if site.application == "Express":
            expected["counted"] = self.views
        require(page == expected, f"visitor {self.number} got {page} instead of {expected}")


class Visits:
    """Each site has one visitor at a time, so sessions begin, change and rest all the time."""

    def __init__(self, sites):
        self.visitors = {site: [Visitor()] for site in sites}

    def __call__(self, site):
        if self.visitors[site][-1].views == PAGES_OF_A_VISIT:
            self.visitors[site].append(Visitor())
        self.visitors[site][-1].view_page(site)


def order(site):
    return Browser().get(site, "/order")


def lock(site):
    return Browser().get(site, "/lock")


def announce(site):
    """Returns the text of a broadcast, and the regions of the sockets that the site then found."""
    text = str(next(numbers))
    return text, sorted(Browser().get(site, f"/announce?text={text}"))


class Load:
    """Repeats one action at each site while it is `running`."""

    def __init__(self, action, sites):
        self.action = action
        self.sites = sites
        self.outcomes = []

    @contextlib.contextmanager
    def running(self):
        stop = threading.Event()
        threads = [threading.Thread(target=self._repeat, args=(site, stop)) for site in self.sites]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            stop.set()
            for thread in threads:
                thread.join()

    def _repeat(self, site, stop):
        while not stop.wait(random.uniform(0, 2 * PAUSE_SECONDS)):
            began, answer, error = time.monotonic(), None, None
            try:
                answer = self.action(site)
            except Exception as failure:
                error = failure
            self.outcomes.append(Outcome(site, began, time.monotonic() - began, answer, error))

    def served(self, site, since=0.0):
        return [one for one in self.outcomes
                if one.site == site and one.began >= since and not one.error]

    def failures(self):
        return [one for one in self.outcomes if one.error]

    def answers(self, application):
        return [one.answer for one in self.outcomes
                if one.site.application == application and not one.error]
