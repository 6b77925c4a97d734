"""Sends single HTTP requests in clear to a port of this machine, never through a proxy."""

import json
import re
import urllib.error
import urllib.request
from typing import Any

from .layout import HOST

TIMEOUT_SECONDS = 30.0
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def fetch(port: int, path: str, body: object = None, method: str | None = None,
          seconds: float = TIMEOUT_SECONDS) -> tuple[int, str]:
    """Returns any status, and the text. A body is sent as JSON, by default with POST."""
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"http://{HOST}:{port}{path}", data, method=method)
    try:
        with OPENER.open(request, timeout=seconds) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as refusal:
        with refusal:
            return refusal.code, refusal.read().decode()


def fetch_text(port: int, path: str, body: object = None, seconds: float = TIMEOUT_SECONDS) -> str:
    """Raises OSError unless the status is 200."""
    status, text = fetch(port, path, body, seconds=seconds)
    if status != 200:
        raise OSError(f"port {port} answered {path} with {status}: {text}")
    return text


def fetch_json(port: int, path: str, body: object = None, seconds: float = TIMEOUT_SECONDS) -> Any:
    return json.loads(fetch_text(port, path, body, seconds))


def fetch_metrics(port: int, seconds: float = TIMEOUT_SECONDS) -> dict[str, float]:
    return metrics_in(fetch_text(port, "/metrics", seconds=seconds))


def metrics_in(page: str) -> dict[str, float]:
    """The keys are the names, with the labels of those that have some."""
    return {name: float(value) for name, value in re.findall(r"(?m)^(\w.*) (\S+)$", page)}
