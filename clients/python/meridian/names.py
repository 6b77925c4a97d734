"""Keys, members and fields, which are text or bytes."""

from typing import Any
from urllib.parse import quote

from .codecs import from_body, to_body, to_utf8
from .errors import BadRequestError

Name = str | bytes


def bytes_of(name: Name) -> bytes:
    if not isinstance(name, (str, bytes)) or not name:
        raise BadRequestError("a name must be a str or bytes that is not empty")
    return to_utf8(name) if isinstance(name, str) else name


def encode_name(name: Name) -> str:
    """Encodes a name as a path segment."""
    return quote(bytes_of(name), safe="")


def name_to_json(name: Name) -> dict[str, Any]:
    return to_body(bytes_of(name))


def name_from_json(name: str | dict[str, Any]) -> Name:
    return name if isinstance(name, str) else from_body(name)
