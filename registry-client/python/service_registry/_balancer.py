"""Chooses instances by the traffic rule, outlier ejection, zone, weight and warm-up."""

import math
import threading
import time
from bisect import bisect
from collections import deque
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from itertools import accumulate

from ._connection import jitter
from ._model import Instance

MAX_FAILURES = 5
MAX_LATE_SUCCESSES = 1000  # between two choices; losing one only delays the end of an ejection
EJECTION_TIME = 10
MAX_EJECTION_TIME = 300
MIN_CANCEL_WAIT = 0.1  # asyncio does not tell a deadline from another cancellation, so only the time can
WARMUP_STEPS = 10
GOLDEN_RATIO = 0.618033988749895  # its multiples modulo 1 are evenly spread, so shares are accurate after few calls


def live_or_retained(instances: Iterable[Instance]) -> list[Instance]:
    return [each for each in instances if each.healthy or each._retained]


def passing(instances: Iterable[Instance]) -> list[Instance]:
    return [each for each in instances if each.status == "UP"]


def traffic_rule(instances: Iterable[Instance]) -> list[Instance]:
    """Returns the live instances or, if there are none, those that self-preservation retains."""
    candidates = live_or_retained(instances)
    return [each for each in candidates if not each.held] or candidates


class Choice:
    """The instance for one call. Report the result, so that failing instances are ejected."""

    def __init__(self, balancer: Balancer, instance: Instance) -> None:
        self.instance = instance
        self._balancer = balancer

    def succeeded(self) -> None:
        self._balancer.succeeded(self.instance)

    def failed(self) -> None:
        self._balancer.failed(self.instance)


@dataclass
class FailureHistory:
    failures: int = 0
    ejected_until: float = 0
    excluded_until: float = 0  # later than ejected_until during a trial call


class Picker:
    """A weighted rotation, which is valid until the next warm-up step of one of its instances."""

    def __init__(self, instances: list[Instance], now: float) -> None:
        self.instances = instances
        self.valid_until = math.inf
        weights = [each.weight * self._warmup_step(each, now) for each in instances]
        self._bounds = list(accumulate(weights)) if len(set(weights)) > 1 else []
        self._turn = jitter.randrange(1 << 20)

    def pick(self) -> Instance:
        self._turn = (self._turn + 1) % (1 << 30)
        if self._bounds:
            return self.instances[bisect(self._bounds, int(self._turn * GOLDEN_RATIO % 1 * self._bounds[-1]))]
        return self.instances[self._turn % len(self.instances)]

    def _warmup_step(self, instance: Instance, now: float) -> int:
        if now >= instance._warmup_start + instance._warmup:
            return WARMUP_STEPS
        length = instance._warmup / (WARMUP_STEPS - 1)
        step = 1 + int((now - instance._warmup_start) / length)
        self.valid_until = min(self.valid_until, instance._warmup_start + step * length)
        return step


class Balancer:
    """Thread-safe. The candidates are computed only after a change of the instances, ejections or warm-up steps."""

    def __init__(self, zone: str, instances: list[Instance]) -> None:
        self.instances = instances
        self._zone = zone
        self._lock = threading.Lock()
        self._histories: dict[str, FailureHistory] = {}  # by lease id
        self._stages: list[list[Instance]] = []  # the candidates, and then the fallbacks for retries
        self._picker: Picker | None = None
        self._cancelled_at = -math.inf  # of the last cancellation that counted
        self._late_successes: deque[Instance] = deque(maxlen=MAX_LATE_SUCCESSES)

    def replace(self, instances: list[Instance]) -> None:
        with self._lock:
            self.instances, self._picker = instances, None

    def choose(self, exclude: Collection[str]) -> Choice | None:
        with self._lock:
            self._apply_late_successes()
            now = time.monotonic()
            if not self._picker or now >= self._picker.valid_until:
                self._picker = self._select(now)
            picker = self._picker
            if exclude:
                untried = ([each for each in stage if each.id not in exclude] for stage in self._stages)
                picker = Picker(next((stage for stage in untried if stage), []), now)
            if not picker.instances:
                return None
            instance = picker.pick()
            history = self._histories.get(instance.lease_id)
            if history and history.failures >= MAX_FAILURES and now >= history.excluded_until:
                history.excluded_until, self._picker = now + EJECTION_TIME, None  # allows only this trial call
            return Choice(self, instance)

    def succeeded(self, instance: Instance) -> None:
        with self._lock:
            self._forget_failures(instance)

    def succeeded_later(self, instance: Instance) -> None:
        """Reports a success at the next choice. A finalizer must not take the lock, which its thread may hold."""
        self._late_successes.append(instance)

    def failed(self, instance: Instance) -> None:
        with self._lock:
            self._apply_late_successes()
            history = self._histories.setdefault(instance.lease_id, FailureHistory())
            if (now := time.monotonic()) < history.ejected_until:
                return  # the call started before the ejection
            history.failures += 1
            if history.failures >= MAX_FAILURES:
                duration = min(EJECTION_TIME << (history.failures - MAX_FAILURES), MAX_EJECTION_TIME)
                history.ejected_until = history.excluded_until = now + duration
                self._picker = None

    def count_cancellation(self, started: float, now: float) -> bool:
        """Ignores an early cancellation, and counts a burst once: one event may cancel the calls to all instances."""
        with self._lock:
            if now - max(started, self._cancelled_at) < MIN_CANCEL_WAIT:
                return False
            self._cancelled_at = now
            return True

    def _apply_late_successes(self) -> None:
        while self._late_successes:
            self._forget_failures(self._late_successes.popleft())

    def _forget_failures(self, instance: Instance) -> None:
        history = self._histories.pop(instance.lease_id, None)
        if history and history.failures >= MAX_FAILURES:
            self._picker = None

    def _select(self, now: float) -> Picker:
        known = [each for each in self.instances if each.endpoints]
        leases = {each.lease_id for each in known}
        self._histories = {lease: history for lease, history in self._histories.items() if lease in leases}
        # Panic mode: if no instance is healthy, a call that may fail is better than none.
        eligible = traffic_rule(known) or [each for each in known if not each._withdrawn]
        until = {lease: each.excluded_until for lease, each in self._histories.items() if each.excluded_until > now}
        failing = sorted((each.lease_id for each in eligible if each.lease_id in until), key=lambda key: -until[key])
        ejected = set(failing[: len(eligible) // 2])
        working = [each for each in eligible if each.lease_id not in ejected]
        nearby = [each for each in working if self._zone and each.zone == self._zone and each.healthy] or working
        self._stages = [nearby, working, eligible, live_or_retained(known)]
        picker = Picker(nearby, now)
        picker.valid_until = min([picker.valid_until, *until.values()])
        return picker
