"""Keeps clients usable in the child of a fork, which inherits their locks and sockets, but not their threads."""

from __future__ import annotations

import os
import threading
import time
import weakref
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Protocol

MAX_FORK_DELAY = 1  # a thread that takes longer to connect is waiting for the network, and holds no lock


class ForkAware(Protocol):
    def _after_fork(self) -> None: ...


tracked: weakref.WeakSet[ForkAware] = weakref.WeakSet()
_changed = threading.Condition()
_deadlines: list[float] = []


@contextmanager
def delay_forks() -> Iterator[None]:
    """Guards name resolution and TLS handshakes. They take process-wide locks, which a child could never release."""
    with _changed:
        _deadlines.append(deadline := time.monotonic() + MAX_FORK_DELAY)
    try:
        yield
    finally:
        with _changed:
            _deadlines.remove(deadline)
            _changed.notify_all()


def _before() -> None:
    _changed.acquire()
    _changed.wait_for(lambda: max(_deadlines, default=0) <= time.monotonic(), MAX_FORK_DELAY)


def _in_child() -> None:
    global _changed
    _changed = threading.Condition()
    _deadlines.clear()
    for each in list(tracked):
        each._after_fork()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before, after_in_parent=lambda: _changed.release(), after_in_child=_in_child)
