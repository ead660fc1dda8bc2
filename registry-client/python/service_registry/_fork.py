"""Keeps clients usable in the child of a fork, which inherits their locks and sockets, but not their threads.

Python's fork hooks are not enough: uWSGI forks in C without running them, and gevent's threads survive a fork.
"""

import _thread
import math
import os
import sys
import threading
import time
import weakref
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Protocol

MAX_FORK_DELAY = 1  # a thread that takes longer to connect is waiting for the network, and holds no lock


class ForkAware(Protocol):
    def _after_fork(self) -> None: ...


tracked: weakref.WeakSet[ForkAware] = weakref.WeakSet()
forked_at = -math.inf  # in time.monotonic(), if it is known
_pid = os.getpid()
_reset_locks: dict[int, threading.Lock] = {}  # by process id, so that none is inherited while it is held
_changed = threading.Condition()
_deadlines: list[float] = []


def check() -> None:
    """Resets the tracked objects if this is a new process. Must precede each use or creation of one."""
    if _pid != (pid := os.getpid()):
        with _reset_locks.setdefault(pid, threading.Lock()):
            if _pid != pid:
                _reset(-math.inf)


def is_uwsgi_master() -> bool:
    """uWSGI's master forks without the interpreter lock. If a thread holds it then, the worker hangs forever."""
    masterpid = getattr(sys.modules.get("uwsgi"), "masterpid", None)
    return masterpid is not None and masterpid() == os.getpid()


def start_thread(name: str, run: Callable[[], None]) -> None:
    """Starts a daemon thread that may survive a fork as a greenlet. A Thread would then end with a KeyError."""
    if "gevent.monkey" in sys.modules:
        _thread.start_new_thread(run, ())
    else:
        threading.Thread(target=run, name=name, daemon=True).start()


def has_threads() -> bool:
    return bool(getattr(sys.modules.get("uwsgi"), "has_threads", True))


def require_threads() -> None:
    if not has_threads():
        raise RuntimeError("views and registrations need threads, which uWSGI has disabled; set --enable-threads")


@contextmanager
def delay_forks() -> Iterator[None]:
    """Guards name resolution and TLS handshakes. They take process-wide locks, which a child could never release."""
    with _changed:
        _deadlines.append(deadline := time.monotonic() + MAX_FORK_DELAY)
    try:
        yield
    finally:
        with _changed, suppress(ValueError):  # a greenlet may finish the block in a child
            _deadlines.remove(deadline)
            _changed.notify_all()


def _before() -> None:
    check()
    _changed.acquire()
    _changed.wait_for(lambda: max(_deadlines, default=0) <= time.monotonic(), MAX_FORK_DELAY)


def _reset(fork_time: float) -> None:
    global _changed, _deadlines, _pid, forked_at
    _changed, _deadlines, forked_at = threading.Condition(), [], fork_time
    for each in list(tracked):
        each._after_fork()
    _pid = os.getpid()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=_before, after_in_parent=lambda: _changed.release(), after_in_child=lambda: _reset(time.monotonic())
    )
