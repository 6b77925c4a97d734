"""What the clients of a home were told, and the checks of that. All times are in epoch ms."""

import collections
import itertools
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from tests.harness.checks import require

ACCOUNTS = [f"account:{number}" for number in range(10)]
MOST_LOSS_MS = 5000
# A home stamps a write with the time at which its turn began, which can be before it was sent.
STAMP_SLACK_MS = 1000


class Call(NamedTuple):
    """The home ran it between these two times."""
    sent_ms: float
    answered_ms: float


class Hold(NamedTuple):
    """From the reply that granted the lock, until its release was first sent or its TTL ran out."""
    began_ms: float
    ended_ms: float
    holder: str
    fence: int


class Transfer(NamedTuple):
    name: str
    source: str
    target: str
    amount: int

    @property
    def line(self) -> str:
        return " ".join(map(str, self))

    @staticmethod
    def of(line: str) -> "Transfer":
        name, source, target, amount = line.split()
        return Transfer(name, source, target, int(amount))


@dataclass
class History:
    """Threads only append to these lists."""
    pushed: list[str] = field(default_factory=list)
    deliveries: list[tuple[str, Call]] = field(default_factory=list)
    finished: list[tuple[str, Call]] = field(default_factory=list)
    holds: list[Hold] = field(default_factory=list)
    transfers: list[tuple[Transfer, Call]] = field(default_factory=list)


def some(things: Collection[object]) -> str:
    return f"{len(things)}, such as {', '.join(map(str, itertools.islice(things, 3)))}"


def check_jobs(pushed: Iterable[str], waiting: Iterable[str],
               deliveries: Sequence[tuple[str, Call]],
               finished: Iterable[tuple[str, Call]]) -> None:
    """The first three must have been read in this order, for a job moves on meanwhile."""
    lost = set(pushed) - set(waiting) - {job for job, _ in deliveries}
    require(not lost, f"acknowledged jobs were lost: {some(lost)}")
    ends = {job: call.answered_ms for job, call in reversed(list(finished))}
    again = {job for job, call in deliveries if job in ends and call.sent_ms > ends[job]}
    require(not again, f"finished jobs were delivered again: {some(again)}")


def check_lock(holds: Iterable[Hold]) -> None:
    for first, second in itertools.pairwise(sorted(holds)):
        require(first.ended_ms <= second.began_ms, f"the lock had two holders: {first}, {second}")
        require(first.fence < second.fence, f"the lock forgot a holder: {first}, {second}")


def check_sum(balances: Sequence[int], region: str) -> None:
    """Accounts begin at 0, and may be overdrawn."""
    require(sum(balances) == 0, f"the accounts do not add up through {region}: {balances}")


def check_books(balances: Sequence[int], journal: Sequence[Transfer], region: str) -> None:
    """Both must have been read in one transaction."""
    twice = [one for one, count in collections.Counter(journal).items() if count > 1]
    require(not twice, f"transfers ran twice: {some(twice)}")
    due = dict.fromkeys(ACCOUNTS, 0)
    for transfer in journal:
        due[transfer.source] -= transfer.amount
        due[transfer.target] += transfer.amount
    require(list(balances) == list(due.values()),
            f"through {region}, the accounts are {balances}, and their journal gives {due}")


def lost_transfers(acknowledged: Mapping[Transfer, Call],
                   journal: Iterable[Transfer]) -> dict[Transfer, Call]:
    kept = set(journal)
    return {transfer: call for transfer, call in acknowledged.items() if transfer not in kept}


def loss_ms(lost: Collection[Call]) -> float:
    """Returns how long the home has at least gone on answering writes that were then lost."""
    if not lost:
        return 0
    return max(0, max(call.sent_ms for call in lost) - min(call.answered_ms for call in lost))


def check_loss_is_bounded(lost: Collection[Call]) -> None:
    require(loss_ms(lost) <= MOST_LOSS_MS, f"the writes of {loss_ms(lost):.0f} ms were lost")


def check_announcement(acknowledged: Mapping[Transfer, Call], lost: Collection[Transfer],
                       announced_ms: float, promoted_ms: float) -> None:
    """`promote` began at the second time, and said that writes after the first are lost."""
    early = [one for one in lost if acknowledged[one].answered_ms < announced_ms]
    require(not early, f"writes from before the announced time were lost: {some(early)}")
    kept = [one for one, call in acknowledged.items() if one not in lost
            and announced_ms + STAMP_SLACK_MS < call.sent_ms and call.answered_ms < promoted_ms]
    require(not kept, f"writes that were announced as lost are there: {some(kept)}")


def check_discarded(lost: Iterable[Transfer], commands: Iterable[str]) -> None:
    """The commands are those of `home discarded`, as redis-cli quotes them."""
    words = {word for command in commands for word in command.split('"')}
    unlisted = [transfer for transfer in lost if transfer.line not in words]
    require(not unlisted, f"`home discarded` omits lost writes: {some(unlisted)}")


def longest_gap_ms(answers_ms: Sequence[float], since_ms: float, until_ms: float) -> float:
    """Returns the longest time without an answer that ended after the first time."""
    times = [*(time for time in answers_ms if time < until_ms), until_ms]
    if times[0] > since_ms:
        times.insert(0, since_ms)
    return max((end - start for start, end in itertools.pairwise(times) if end > since_ms),
               default=0)
