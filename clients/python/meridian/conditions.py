"""The conditions of a put or delete."""

import re
from dataclasses import replace
from types import EllipsisType

from .calls import Request
from .errors import BadRequestError

# `...` means no condition. None, the context of a key never written, means "still absent".
IfMatch = str | None | EllipsisType


def with_condition(
    request: Request, if_absent: bool, if_present: bool, if_match: IfMatch
) -> Request:
    """A conditional write is never repeated.

    The second attempt would fail on the first one's value and report that nothing was written.
    """
    count = bool(if_absent) + bool(if_present) + (if_match is not ...)
    if count == 0:
        return request
    if count > 1:
        raise BadRequestError("a write takes only one condition")
    if if_absent or if_match is None:
        headers = {"If-None-Match": "*"}
    elif if_present:
        headers = {"If-Match": "*"}
    elif isinstance(if_match, str) and re.fullmatch("[ -~]+", if_match):
        headers = {"If-Match": if_match}
    else:
        raise BadRequestError("if_match must be the context of an earlier read or write")
    return replace(request, headers=headers, may_repeat=False, needs_region=True, accepts_404=False)
