"""Registers a gunicorn server. The master process owns the registration, so workers can come and go."""

from __future__ import annotations

import os
import signal
import threading
from collections.abc import Callable
from typing import Any

from . import Client, InstanceSpec

Hook = Callable[[Any], None]


def hooks(client: Client, spec: InstanceSpec) -> tuple[Hook, Hook]:
    """Returns `when_ready` and `on_exit` for gunicorn.conf.py. After SIGTERM, the server drains before it stops."""

    def when_ready(arbiter: Any) -> None:
        # Stored in the arbiter, because SIGHUP replaces the hooks.
        arbiter.service_registration = registration = client.register(spec)
        stop = arbiter.handle_term

        def drain_and_stop() -> None:
            registration.drain()
            arbiter.handle_term = stop
            os.kill(os.getpid(), signal.SIGTERM)

        # gunicorn has no hook before it closes its sockets. With a thread, it still replaces workers during the drain.
        arbiter.handle_term = lambda: threading.Thread(target=drain_and_stop, daemon=True).start()

    def on_exit(arbiter: Any) -> None:
        if registration := getattr(arbiter, "service_registration", None):
            registration.close()

    return when_ready, on_exit
