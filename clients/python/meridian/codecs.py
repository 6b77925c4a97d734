"""How values become what is stored, and are read again.

What is stored is bytes. A codec of your own has the two functions of `Codec`.
"""

import base64
import json
from contextlib import suppress
from typing import Any, Protocol, TypeVar

from .errors import BadRequestError, UnreadableError

V = TypeVar("V")
BASE64_OVERHEAD = len('"","encoding":"base64"')


def to_utf8(text: str) -> bytes:
    try:
        return text.encode()
    except UnicodeEncodeError as error:
        raise BadRequestError("text must be valid Unicode, without a lone surrogate") from error


def to_json(value: Any) -> bytes:
    return to_utf8(json.dumps(value, ensure_ascii=False, separators=(",", ":")))


class Codec(Protocol[V]):
    def encode(self, value: V, /) -> bytes: ...

    def decode(self, stored: bytes, /) -> V: ...


class _Text:
    def encode(self, value: str, /) -> bytes:
        if isinstance(value, str):
            return to_utf8(value)
        raise TypeError(f"a value must be a str, not {type(value).__name__}; other codecs are JSON and BYTES")

    def decode(self, stored: bytes, /) -> str:
        try:
            return stored.decode()
        except UnicodeDecodeError as error:
            raise UnreadableError("the value is not text: read it with the codec BYTES") from error


class _Json:
    def encode(self, value: Any, /) -> bytes:
        return to_json(value)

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
    """The members "value" and "encoding" of a body: text, unless base64 is needed or shorter."""
    encoded = base64.b64encode(stored)
    with suppress(UnicodeDecodeError):
        text = stored.decode()
        if len(to_json(text)) <= len(encoded) + BASE64_OVERHEAD:
            return {"value": text}
    return {"value": encoded.decode(), "encoding": "base64"}


def from_body(body: dict[str, Any]) -> bytes:
    value: str = body["value"]
    return base64.b64decode(value) if "encoding" in body else value.encode()


def name_from(told: Any) -> str:
    """A key, member or field of an answer."""
    if isinstance(told, str):
        return told
    raise UnreadableError(f"a name is not text: {told['value']} in base64")
