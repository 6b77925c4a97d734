"""An increment with an id adds a row to its counter and then reads all of them.

Many in one batch would cost the nodes quadratic work, so those with automatic ids are summed, and
the others are limited.
"""

from collections import Counter

from .batch_call import OperationState
from .errors import BadRequestError

IDS_PER_COUNTER_MAX = 100


def combine_increments(states: list[OperationState]) -> list[OperationState]:
    """Returns a state for each operation. Increments that were summed share one."""
    sums: dict[str, OperationState] = {}
    counts: Counter[str] = Counter()

    def combine(state: OperationState) -> OperationState:
        target = dict(state.body)
        id, by = target.pop("id", None), target.pop("by", 1)
        if target.get("op") != "increment" or id is None:
            return state
        counter = repr(sorted(target.items()))
        if not id.startswith("0.") and type(by) is int:
            total = sums.get(counter)
            if total and abs(total.body["by"] + by) < 2**63:
                total.body["by"] += by
                return total
            state.body["by"] = by
            sums[counter] = state
        counts[counter] += 1
        if counts[counter] > IDS_PER_COUNTER_MAX:
            raise BadRequestError(f"a batch takes at most {IDS_PER_COUNTER_MAX} ids per counter")
        return state

    return [combine(state) for state in states]
