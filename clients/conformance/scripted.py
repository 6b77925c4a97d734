"""Fake nodes that follow a script, for failures that a real system cannot be made to time."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl, urlsplit


class ScriptedNodes:
    def __init__(self) -> None:
        self.script: list[dict[str, Any]] = []
        self.requests: list[dict[str, Any]] = []
        self._ids: dict[str, int] = {}

    def load(self, script: list[dict[str, Any]]) -> None:
        self.script, self.requests, self._ids = list(script), [], {}

    def open(self, region: str, is_ready: bool) -> str:
        """Starts a node and returns its address."""
        nodes = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                exchange: dict[str, Any] = {"status": 200 if is_ready else 503, "lines": [{}]}
                if self.path != "/ready/region":
                    exchange = nodes._record(region, self)
                if "lines" in exchange:  # Otherwise the connection breaks.
                    self.send_response_only(exchange.get("status", 200))
                    self.end_headers()
                    self.wfile.write("\n".join(map(json.dumps, exchange["lines"])).encode())

            do_PUT = do_POST = do_DELETE = do_GET

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        return f"http://127.0.0.1:{server.server_port}"

    def _record(self, region: str, request: BaseHTTPRequestHandler) -> dict[str, Any]:
        """Random increment ids are numbered in order of appearance."""
        body = json.loads(request.rfile.read(int(request.headers["Content-Length"] or 0)) or "{}")
        for operation in body.get("operations", []):
            if "id" in operation:
                operation["id"] = self._ids.setdefault(operation["id"], len(self._ids) + 1)
        session = "X-Meridian-Session" in request.headers
        query = dict(parse_qsl(urlsplit(request.path).query))
        self.requests.append({"region": region, "session": session, **query, **body})
        return self.script.pop(0) if self.script else {"status": 400, "lines": [{}]}
