"""How values become what is stored, and are read again.

What is stored is bytes. A codec of your own has the two functions of `Codec`.
"""

import base64
import json
from typing import Any, Protocol, TypeVar

from .errors import UnreadableError

V = TypeVar("V")


class Codec(Protocol[V]):
    def encode(self, value: V, /) -> bytes: ...

    def decode(self, stored: bytes, /) -> V: ...


class _Text:
    def encode(self, value: str, /) -> bytes:
        if isinstance(value, str):
            return value.encode()
        raise TypeError(f"a value must be a str, not {type(value).__name__}; other codecs are JSON and BYTES")

    def decode(self, stored: bytes, /) -> str:
        try:
            return stored.decode()
        except UnicodeDecodeError as error:
            raise UnreadableError("the value is not text: read it with the codec BYTES") from error


class _Json:
    def encode(self, value: Any, /) -> bytes:
        return json.dumps(value, ensure_ascii=False, separators=(",", ":")).encode()

    def decode(self, stored: bytes, /) -> Any:
        try:
            return json.loads(stored)
        except ValueError as error:
            raise UnreadableError("the value is not JSON") from error


class _Bytes:
    def encode(self, value: bytes, /) -> bytes:
        if isinstance(value, bytes):
            return value
        raise TypeError(f"a value must be bytes here, not {type(value).__name__}")

    def decode(self, stored: bytes, /) -> bytes:
        return stored


TEXT = _Text()
JSON = _Json()
BYTES = _Bytes()


def to_body(stored: bytes) -> dict[str, Any]:
    """The members "value" and "encoding" of a body."""
    try:
        return {"value": stored.decode()}
    except UnicodeDecodeError:
        return {"value": base64.b64encode(stored).decode(), "encoding": "base64"}


def from_body(body: dict[str, Any]) -> bytes:
    value: str = body["value"]
    return base64.b64decode(value) if "encoding" in body else value.encode()


def name_from(told: Any) -> str:
    """A key, member or field of an answer."""
    if isinstance(told, str):
        return told
    raise UnreadableError(f"a name is not text: {told['value']} in base64")
