"""What can go wrong, a class each. `code` is the word that the HTTP API has for it."""

from typing import Any


class MeridianError(Exception):
    code = "error"


class BadRequestError(MeridianError):
    """The request is wrong; the message says what."""

    code = "bad_request"


class GoneError(BadRequestError):
    """A feed cursor or increment id is too old."""

    code = "gone"


class PreconditionFailedError(MeridianError):
    """The condition was false, and nothing was written."""

    code = "precondition_failed"


class CancelledError(MeridianError):
    """The call's `cancel` event was set."""

    code = "cancelled"


class UnauthorizedError(MeridianError):
    """No access token, or one that is not good."""

    code = "unauthorized"


class ForbiddenError(MeridianError):
    """The access token does not grant this."""

    code = "forbidden"


class ConflictError(MeridianError):
    """The key has too many siblings: read it, and write one value with the context."""

    code = "conflict"


class NotYetError(MeridianError):
    """The region that answered may lack what the session has seen in another one."""

    code = "not_yet"


class TooLargeError(MeridianError):
    code = "too_large"


class OverloadedError(MeridianError):
    """Too much is under way, here or there."""

    code = "overloaded"


class UnavailableError(MeridianError):
    """No region could do it in time."""

    code = "unavailable"


class TimedOutError(MeridianError):
    """Nobody answered in time."""

    code = "timeout"


class MaybeError(MeridianError):
    """A write that may have happened, and may still surface. `__cause__` says what went wrong."""

    code = "maybe"


class SiblingsError(MeridianError):
    """One value was asked for where several were written concurrently."""

    code = "siblings"


class UnreadableError(MeridianError):
    """What is stored is not what the codec reads."""

    code = "unreadable"


TOLD_BY_NODES = {
    kind.code: kind
    for kind in (
        BadRequestError,
        GoneError,
        PreconditionFailedError,
        UnauthorizedError,
        ForbiddenError,
        ConflictError,
        NotYetError,
        TooLargeError,
        OverloadedError,
        UnavailableError,
        TimedOutError,
    )
}


def is_perhaps_done(status: int, body: dict[str, Any]) -> bool:
    """Whether a write that got this failure may have taken effect.

    A 5xx that is not a node's refusal, such as a proxy's, says nothing about the write.
    """
    return body.get("maybe") is True or (status >= 500 and body.get("error") not in TOLD_BY_NODES)


def perhaps_done(cause: Exception) -> MaybeError:
    """The error of a write that failed after an attempt, or a part of it, may have taken effect.

    Advice after a semicolon, such as "try again", is about the last attempt only and is left out.
    """
    if isinstance(cause, MaybeError):
        return cause
    reason = str(cause).removeprefix("perhaps done: ").split("; ")[0]
    error = MaybeError(f"this may have been done, or may still be: {reason}")
    error.__cause__ = cause
    return error


def error_of(status: int, body: dict[str, Any]) -> MeridianError:
    """The error that a node's answer tells of."""
    otherwise = BadRequestError if status < 500 else UnavailableError
    kind = TOLD_BY_NODES.get(body.get("error", ""), otherwise)
    return kind(body.get("message", f"the node answered with status {status}"))
