import threading
import unittest

from meridian.calls import Calls, Request
from meridian.errors import BadRequestError, MaybeError, OverloadedError, UnavailableError
from meridian.pages import remove_all
from meridian.regions import Regions
from meridian.transport import Answer, NoAnswer

ADD = Request("POST", "/counter/a", body={}, is_write=True)


class Node:
    """Does with each request about data what `send` says. Clients may always come."""

    def __init__(self, send):
        self.send_data = send

    def send(self, message):
        return Answer(200, {}) if message.target == "/ready/region" else self.send_data(message)


def calls_to(send, max_in_flight=10, token=None):
    return Calls(Regions({"here": ["http://node"]}, 0), Node(send), token, 0.15, max_in_flight)


class CallsTest(unittest.TestCase):

    def test_the_advice_to_pin_a_namespace_names_no_region(self) -> None:
        regions = Regions({"east": ["http://east"], "west": ["http://west"]}, 0)
        calls = Calls(regions, Node(self.fail), None, 0.15, 10)
        with self.assertRaisesRegex(BadRequestError, "region=REGION"):
            calls.make(Request("PUT", "/kv/a", needs_region=True))

    def test_a_write_that_was_refused_until_the_end_has_not_happened(self):
        def refuse(message):
            if message.timeout < 0.005:
                raise NoAnswer("no time for an answer", was_sent=True)
            return Answer(503, {"error": "unavailable", "message": "too few nodes are up"})

        self.assertRaises(UnavailableError, calls_to(refuse).make, ADD)

    def test_a_write_that_was_once_left_without_an_answer_may_have_happened_whatever_is_said_later(self):
        tries = []

        def break_once(message):
            tries.append(message)
            if len(tries) == 1:
                raise NoAnswer("the connection broke", was_sent=True)
            return Answer(403, {"error": "forbidden", "message": "not yours"})

        self.assertRaises(MaybeError, calls_to(break_once).make, ADD)

    def test_a_proxy_failure_leaves_a_write_in_doubt_so_an_unrepeatable_one_is_sent_once(self):
        tries = []

        def time_out(message):
            tries.append(message)
            return Answer(504, {"message": "upstream timed out"})

        once = Request("POST", "/counter/a", body={}, is_write=True, may_repeat=False)
        self.assertRaises(MaybeError, calls_to(time_out).make, once)
        self.assertEqual(len(tries), 1)

    def test_a_deletion_that_is_refused_after_its_first_page_is_perhaps_done(self):
        refusal = Answer(503, {"error": "unavailable", "message": "starting; try again"})
        pages = iter([Answer(200, {"removed": 3, "next": "x"})])
        calls = calls_to(lambda message: next(pages, refusal))
        self.assertRaisesRegex(MaybeError, "starting$", remove_all, calls, "/set/a")
        self.assertRaises(UnavailableError, remove_all, calls, "/set/a")

    def test_a_token_function_that_fails_on_a_retry_does_not_hide_the_first_attempt(self):
        def disconnect(message):
            raise NoAnswer("the connection broke", was_sent=True)

        self.assertRaises(MaybeError, calls_to(disconnect, token=["good"].pop).make, ADD)

    def test_more_calls_at_a_time_than_are_allowed_end_at_once(self):
        has_come, may_answer = threading.Event(), threading.Event()

        def wait(message):
            has_come.set()
            may_answer.wait(10)
            return Answer(200, {"value": 1})

        calls = calls_to(wait, max_in_flight=1)
        first = threading.Thread(target=calls.make, args=(ADD,))
        first.start()
        has_come.wait(10)
        self.assertRaises(OverloadedError, calls.make, ADD)
        may_answer.set()
        first.join()


class PlacementTest(unittest.TestCase):
    """Three regions of one node, whose addresses are their names. Only `holder` has the namespace."""

    PUT = Request("PUT", "/ns/patients/kv/a", body={}, is_write=True, may_repeat=False)

    def setUp(self):
        self.holder = "ap"
        self.down = None
        self.asked = []
        regions = Regions({name: [name] for name in ("us", "eu", "ap")}, 0)
        self.calls = Calls(regions, Node(self.answer), None, 0.5, 10)
        self.calls._survey.refresh = lambda now, patience: None

    def answer(self, message):
        self.asked.append(message.address)
        if message.address == self.down:
            return Answer(503, {"error": "unavailable", "message": "down"})
        if message.address == self.holder or "/patients/" not in message.target:
            return Answer(200, {})
        return Answer(400, {"error": "bad_request", "message": "not held", "regions": [self.holder]})

    def test_calls_go_to_the_named_region_and_stay_there_and_other_namespaces_do_not(self):
        for request in (self.PUT, self.PUT, Request("GET", "/ns/default/kv/a")):
            self.calls.make(request)
        self.assertEqual(self.asked, ["us", "ap", "ap", "us"])

    def test_a_holder_that_the_client_does_not_know_ends_the_call(self):
        self.holder = "sa"
        self.assertRaises(BadRequestError, self.calls.make, self.PUT)
        self.assertEqual(self.asked, ["us"])

    def test_a_holder_that_cannot_serve_is_forgotten(self):
        self.calls.make(self.PUT)
        self.down, self.holder = "ap", "eu"
        self.assertRaises(UnavailableError, self.calls.make, self.PUT)
        self.calls.make(self.PUT)
        self.assertEqual(self.asked[-1], "eu")


if __name__ == "__main__":
    unittest.main()
