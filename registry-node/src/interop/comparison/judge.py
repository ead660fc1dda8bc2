"""Decides when both systems have settled, and collects the differences that remain."""
import os
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from stage import say

from comparison.differences import Difference, Intended, compare
from comparison.wire import Caller, Response

# How long a difference may last before it counts. Only a fault, or an overloaded machine, takes this long.
PATIENCE_SECONDS = int(os.environ.get("PATIENCE", "45"))
POOL = ThreadPoolExecutor(6)


def seeds() -> range:
    first, _, last = os.environ.get("SEEDS", "1-50").partition("-")
    return range(int(first), int(last or first) + 1)


@dataclass(frozen=True)
class Observation:
    """Something that both systems can be asked repeatedly. `look` returns the real program's answer, and ours."""

    about: Difference
    look: Callable[[], tuple[Any, Any]]


def reading(caller: Caller, path: str, during: str) -> Observation:
    return Observation(
        Difference(f"GET {path}", during, caller.node),
        lambda: (caller.real.send("GET", path).summary(), caller.ours.send("GET", path).summary()),
    )


class Judge:
    """Reports the first difference of each kind that is not intended. Logs all writes to steps.txt. Thread-safe."""

    def __init__(self, intended: list[Intended]) -> None:
        self.intended = intended
        self.found: dict[str, Difference] = {}
        self.seen: Counter[str] = Counter()
        self.writes = 0
        self.observations = 0
        self.lock = threading.Lock()
        self.steps = Path("steps.txt").open("w", buffering=1)

    def write(self, caller: Caller, during: str, method: str, path: str, body: Any = None) -> Response:
        """Sends a write to both systems, and returns the response of the real program."""
        real, ours = (api.send(method, path, body) for api in (caller.real, caller.ours))
        self.note(f"{during}: {caller.node} {method} {path} {body or ''} -> {real.status}, {ours.status}")
        with self.lock:
            self.writes += 1
        about = Difference(f"{method} {path}", during, caller.node)
        self.report(self.unintended(about, real.summary(), ours.summary()))
        return real

    def note(self, text: str) -> None:
        with self.lock:
            print(time.strftime("%T"), text, file=self.steps)

    def settle(self, observations: Iterable[Observation]) -> None:
        """Repeats each observation until it shows no new difference, and reports those that outlast the patience."""
        pending = list(observations)
        self.observations += len(pending)
        end = 0.0
        while pending:
            is_last = 0 < end < time.monotonic()
            results = list(POOL.map(lambda each: self.unintended(each.about, *each.look()), pending))
            end = end or time.monotonic() + PATIENCE_SECONDS
            pending = [each for each, differences in zip(pending, results, strict=True) if differences]
            if is_last:
                self.report(difference for differences in results for difference in differences)
                return
            time.sleep(1 if pending else 0)

    def unintended(self, about: Difference, real: Any, ours: Any) -> list[Difference]:
        differences = []
        for difference in compare(about, real, ours):
            rule = next((each for each in self.intended if each.covers and each.covers(difference)), None)
            if rule:
                with self.lock:
                    self.seen[rule.subject] += 1
            elif difference.kind() not in self.found:
                differences.append(difference)
        return differences

    def report(self, differences: Iterable[Difference]) -> None:
        with self.lock:
            for difference in differences:
                if self.found.setdefault(difference.kind(), difference) is difference:
                    say(f"DIFFERENT: {difference}")

    def conclude(self, command: str) -> None:
        """Prints the totals, and exits with an error if there was a difference. `command` repeats the run."""
        say(f"{len(seeds())} seeds, {self.writes} writes, {self.observations} comparisons")
        unseen = [each.subject for each in self.intended if each.covers and not self.seen[each.subject]]
        if unseen:
            say(f"intended differences that did not occur: {'; '.join(unseen)}")
        if self.found:
            sys.exit(
                f"FAILED: {len(self.found)} kinds of difference. The steps are in {Path('steps.txt').resolve()}.\n"
                f"The names contain their seed, as in s7-web. To repeat one: SEEDS=7 {command}"
            )
        say("no unintended difference")
