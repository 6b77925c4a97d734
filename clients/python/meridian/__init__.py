"""A client of Meridian, a key-value store for several regions.

    client = Client({"us-east": ["http://127.0.0.1:7101"], "eu-west": ["http://127.0.0.1:7201"]})
    carts = client.namespace()
    carts.put("cart", "milk")
    carts.counter("visits").add()
"""

from .client import Client
from .codecs import BYTES, JSON, TEXT, Codec
from .counter import Counter
from .errors import (
    BadRequestError,
    ConflictError,
    ForbiddenError,
    MaybeError,
    MeridianError,
    NotYetError,
    OverloadedError,
    SiblingsError,
    TimedOutError,
    TooLargeError,
    UnauthorizedError,
    UnavailableError,
    UnreadableError,
)
from .fields import FieldMap
from .members import MemberSet
from .namespace import Namespace
from .session import Session
from .values import Found

__all__ = [
    "BYTES",
    "JSON",
    "TEXT",
    "BadRequestError",
    "Client",
    "Codec",
    "ConflictError",
    "Counter",
    "FieldMap",
    "ForbiddenError",
    "Found",
    "MaybeError",
    "MemberSet",
    "MeridianError",
    "Namespace",
    "NotYetError",
    "OverloadedError",
    "Session",
    "SiblingsError",
    "TimedOutError",
    "TooLargeError",
    "UnauthorizedError",
    "UnavailableError",
    "UnreadableError",
]
