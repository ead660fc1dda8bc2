"""Registers a gunicorn server. The master process owns the registration, so workers can come and go."""

from __future__ import annotations

import mmap
import os
import signal
import threading
from collections.abc import Callable
from typing import Any

from . import Client, InstanceSpec, Registration

Hook = Callable[[Any], None]

# A byte that the workers share with the master. It is global, because SIGHUP replaces the hooks.
_worker_loaded = mmap.mmap(-1, 1)


def hooks(client: Client, spec: InstanceSpec) -> tuple[Hook, Hook, Hook]:
    """Returns `when_ready`, `post_worker_init` and `on_exit` for gunicorn.conf.py."""

    def when_ready(arbiter: Any) -> None:
        arbiter.service_registry = _Master(arbiter, client, spec)

    def post_worker_init(worker: Any) -> None:
        _worker_loaded[0] = 1

    def on_exit(arbiter: Any) -> None:
        if master := getattr(arbiter, "service_registry", None):
            master.close()

    return when_ready, post_worker_init, on_exit


class _Master:
    """Registers once a worker has loaded the application. After SIGTERM, drains before the server stops."""

    def __init__(self, arbiter: Any, client: Client, spec: InstanceSpec) -> None:
        self._arbiter, self._handle_term = arbiter, arbiter.handle_term
        self._registration: Registration | None = None
        self._stopping = threading.Event()
        self._starter = threading.Thread(target=self._register, args=(client, spec), daemon=True)
        self._starter.start()
        # gunicorn has no hook before it closes its sockets. With a thread, it still replaces workers during the drain.
        arbiter.handle_term = lambda: threading.Thread(target=self._drain_and_stop, daemon=True).start()

    def close(self) -> None:
        if registration := self._stop_registering():
            registration.close()

    def _register(self, client: Client, spec: InstanceSpec) -> None:
        # With gevent, a thread survives a fork.
        while not self._registration and not self._stopping.wait(0.05) and os.getpid() == self._arbiter.pid:
            if _worker_loaded[0]:
                self._registration = client.register(spec)

    def _stop_registering(self) -> Registration | None:
        self._stopping.set()
        self._starter.join()
        return self._registration

    def _drain_and_stop(self) -> None:
        if registration := self._stop_registering():
            registration.drain()
        self._arbiter.handle_term = self._handle_term
        os.kill(self._arbiter.pid, signal.SIGTERM)
