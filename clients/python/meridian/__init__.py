"""A client of Meridian, a key-value store for several regions.

    client = Client({"us-east": ["http://127.0.0.1:7101"], "eu-west": ["http://127.0.0.1:7201"]})
    carts = client.namespace()
    carts.put("cart", "milk")
    carts.counter("visits").add()
"""

from .batch import Operation, Outcome
from .changes import Change, ChangePage
from .client import Client
from .codecs import BYTES, JSON, TEXT, Codec
from .counter import Counter
from .errors import (
    BadRequestError,
    CancelledError,
    ConflictError,
    ForbiddenError,
    GoneError,
    MaybeError,
    MeridianError,
    NotYetError,
    OverloadedError,
    PreconditionFailedError,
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
    "CancelledError",
    "Change",
    "ChangePage",
    "Client",
    "Codec",
    "ConflictError",
    "Counter",
    "FieldMap",
    "ForbiddenError",
    "Found",
    "GoneError",
    "MaybeError",
    "MemberSet",
    "MeridianError",
    "Namespace",
    "NotYetError",
    "Operation",
    "Outcome",
    "OverloadedError",
    "PreconditionFailedError",
    "Session",
    "SiblingsError",
    "TimedOutError",
    "TooLargeError",
    "UnauthorizedError",
    "UnavailableError",
    "UnreadableError",
]
