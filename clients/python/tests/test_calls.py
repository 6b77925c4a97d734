import sys
import threading
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from meridian.calls import Calls, Request  # noqa: E402
from meridian.errors import MaybeError, OverloadedError, UnavailableError  # noqa: E402
from meridian.regions import Regions  # noqa: E402
from meridian.transport import Answer, NoAnswer  # noqa: E402

ADD = Request("POST", "/counter/a", body={}, is_write=True)


class Node:
    """Does with each request about data what `send` says. Clients may always come."""

    def __init__(self, send):
        self.send_data = send

    def send(self, message):
        return Answer(200, {}) if message.target == "/ready/region" else self.send_data(message)


def calls_to(send, max_in_flight=10):
    return Calls(Regions({"here": ["http://node"]}, 0), Node(send), None, 0.15, max_in_flight)


class CallsTest(unittest.TestCase):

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


if __name__ == "__main__":
    unittest.main()
