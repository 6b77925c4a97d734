"""Checks ETags and preconditions as a plain HTTP client sees them: etags.py BINARIES"""

import json
import sys
import time
import unittest
from contextlib import closing
from http.client import HTTPConnection, HTTPMessage
from typing import NamedTuple

from clients.conformance.system import PATIENCE_SECONDS, TIMEOUT_MS, stage
from tests.harness.checks import wait_until

RAW = "Accept: application/octet-stream"


class Response(NamedTuple):
    status: int
    headers: HTTPMessage
    body: bytes


class ETagTest(unittest.TestCase):
    connections: list[HTTPConnection]

    @classmethod
    def setUpClass(cls) -> None:
        ports = cls.enterClassContext(stage(sys.argv[1])).ports["us-east"]
        cls.connections = [cls.enterClassContext(closing(HTTPConnection("127.0.0.1", port)))
                           for port in ports]

    def ask(self, method: str, path: str, *headers: str) -> Response:
        """Uses the nodes in turn, over open connections that a badly framed 304 would break."""
        connection = self.connections.pop(0)
        self.connections.append(connection)
        body = b'{"value": "milk"}' if method == "PUT" else b""
        connection.putrequest(method, path)
        for header in (*headers, f"Content-Length: {len(body)}", f"Timeout-Ms: {TIMEOUT_MS}"):
            connection.putheader(*header.split(": "))
        connection.endheaders(body)
        response = connection.getresponse()
        return Response(response.status, response.headers, response.read())

    def expect(self, status: int, method: str, path: str, *headers: str) -> HTTPMessage:
        response = self.ask(method, path, *headers)
        self.assertEqual(response.status, status, (method, path, headers, response.body))
        return response.headers

    def write(self, path: str, *headers: str) -> str:
        self.assertNotIn("ETag", self.expect(200, "PUT", path, *headers))
        return str(self.expect(200, "GET", path)["ETag"])

    def test_reads_are_revalidated(self) -> None:
        for path in ("/ns/latest/kv/read", "/ns/latest/map/read/field"):
            self.expect(404, "GET", path, "If-None-Match: *")
            tag = self.write(path)
            for condition in (tag, f"W/{tag}", f'"a,b", {tag}', "*"):
                for method, target in (("GET", path), ("HEAD", path),
                                       ("GET", f"/at/us-east-2{path}")):
                    headers = self.expect(304, method, target, f"If-None-Match: {condition}")
                    self.assertEqual([headers[n] for n in ("ETag", "Vary", "Content-Length")],
                                     [tag, "Accept, Origin", None])
            raw = self.expect(200, "GET", path, RAW, f"If-None-Match: {tag}")["ETag"]
            self.expect(304, "GET", path, RAW, f"If-None-Match: {raw}")
            self.expect(200, "GET", path, f"If-Match: {tag}")
            self.expect(412, "GET", path, f"If-Match: W/{tag}", f"If-None-Match: {tag}")
            self.write(path)
            self.expect(200, "GET", path, f"If-None-Match: {tag}")

    def test_a_write_needs_one_current_strong_tag(self) -> None:
        foreign = self.write("/kv/foreign")
        for path in ("/kv/write", "/map/write/field"):
            old = self.write(path)
            tag = self.write(path, f"If-Match: {old}")
            for condition in (old, f"W/{tag}", foreign, '"nonsense"', f"{old}, {foreign}"):
                self.expect(412, "PUT", path, f"If-Match: {condition}")
            for condition in ("nonsense", f"{tag}, *", tag[:-1], ","):
                self.expect(400, "PUT", path, f"If-Match: {condition}")
            tag = self.write(path, f"If-Match: {old}, {foreign}, {tag}")
            self.expect(200, "DELETE", path, f"If-Match: {old}", f"If-Match: {tag}")
            self.assertNotIn("ETag", self.expect(404, "GET", path))

    def test_the_tag_follows_a_ttl_and_expires_with_its_value(self) -> None:
        for path, owner in (("/kv/ttl", None), ("/map/ttl/field", "/map/ttl")):
            deadline = time.monotonic() + PATIENCE_SECONDS
            while not (tag := self.ask("GET", path).headers["ETag"]):  # It may expire unread.
                self.assertLess(time.monotonic(), deadline)
                self.expect(200, "PUT", path, *([] if owner else ["TTL: 2"]))
            if owner:
                self.connections[0].request("PUT", f"{owner}?TTL=1")
                self.assertNotIn("error", json.load(self.connections[0].getresponse()))
            bodies: dict[str, bytes] = {}

            def has_expired() -> bool:
                if (response := self.ask("GET", path)).status != 404:
                    first = bodies.setdefault(response.headers["ETag"], response.body)
                    self.assertEqual(first, response.body)
                return response.status == 404

            wait_until(has_expired, f"{path} to expire", deadline - time.monotonic())
            self.expect(412, "PUT", path, f"If-Match: {tag}")

    def test_siblings_and_counters_have_no_tag(self) -> None:
        for status, method, path in ((300, "PUT", "/kv/siblings"), (200, "POST", "/map/count/f")):
            tag = self.write(path)
            self.connections[0].request(method, path, '{"value": "tea"}' if method == "PUT" else "")
            self.assertNotIn("error", json.load(self.connections[0].getresponse()))
            self.assertNotIn("ETag", self.expect(status, "GET", path, f"If-None-Match: {tag}"))

    def test_a_condition_that_would_be_ignored_is_refused(self) -> None:
        self.expect(501, "POST", "/map/refused/field", "If-Match: *")
        self.expect(501, "GET", "/counter/refused", "If-None-Match: *")
        self.expect(404, "GET", "/map/refused/field")

    def test_a_304_has_the_headers_for_cors_and_sessions(self) -> None:
        condition = f"If-None-Match: {self.write('/kv/page')}"
        headers = self.expect(304, "GET", "/kv/page", condition, "Origin: http://localhost:3000",
                              "X-Meridian-Session: new")
        self.assertIn("ETag", headers["Access-Control-Expose-Headers"])
        self.assertIn("X-Meridian-Session", headers)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
