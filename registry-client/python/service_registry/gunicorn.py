"""Registers a gunicorn server. The master process owns the registration, so workers can come and go."""

import mmap
import os
import signal
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

from . import Client, InstanceSpec, _crash
from ._server import POLL_INTERVAL, ServerRegistration
from ._transport import ProcessService

Hook = Callable[[Any], None]

# These are global, because SIGHUP runs the configuration file again, which replaces the hooks.
_declared: list[tuple[Client, InstanceSpec]] = []
_masters: list[_Master] = []


def hooks(client: Client, spec: InstanceSpec) -> tuple[Hook, Hook, Hook]:
    """Returns `when_ready`, `post_worker_init` and `on_exit` for gunicorn.conf.py."""
    index = len(_declared)
    _declared.append((client, spec))
    ProcessService.adopt(spec.service)

    def when_ready(arbiter: Any) -> None:
        _masters.append(_Master(arbiter, index, _Generation(client, spec)))

    def post_worker_init(worker: Any) -> None:
        if not _masters:
            worker.log.warning("%s is not registered: set the hook when_ready, and restart gunicorn", spec.service)
        heartbeat = worker.notify

        # Every type of worker sends its first heartbeat once it accepts requests, and thus after a lifespan start.
        def first_heartbeat() -> None:
            worker.notify = heartbeat
            heartbeat()
            for master in _masters:
                master.generation.started[0] = 1

        worker.notify = first_heartbeat

    def on_exit(arbiter: Any) -> None:
        # gunicorn calls this hook while it handles a HaltServer, as after a worker has failed to boot.
        crash = _crash.of_exit_code(getattr(sys.exception(), "exit_status", 0))
        for master in _masters:
            master.close(crash)

    return when_ready, post_worker_init, on_exit


class _Generation:
    """The configuration between two reloads."""

    def __init__(self, client: Client, spec: InstanceSpec) -> None:
        self.client, self.spec = client, spec
        self.started = mmap.mmap(-1, 1)  # a byte that the workers of this generation share with the master


class _Master:
    """Registers once a worker has started. After SIGTERM, drains before the server stops.

    One thread does all of that. It shares only plain fields with gunicorn's thread, because gevent may have replaced
    the locks.
    """

    def __init__(self, arbiter: Any, index: int, generation: _Generation) -> None:
        self.generation = generation
        self._arbiter, self._index = arbiter, index
        self._draining = self._exiting = self._finished = False
        self._crash = ""
        # gunicorn has no hook before it closes its sockets, and `hooks` does not return the one for a reload.
        self._handle_term, arbiter.handle_term = arbiter.handle_term, self._on_term
        self._load_configuration, arbiter.app.reload = arbiter.app.reload, self._on_reload
        if "gevent.monkey" in sys.modules:
            self._check_workers, arbiter.murder_workers = arbiter.murder_workers, self._run_event_loop
        _start_native_thread(self._run)

    def close(self, crash: str) -> None:
        self._crash, self._exiting = crash, True
        while not self._finished:
            time.sleep(POLL_INTERVAL)

    def _on_term(self) -> None:
        self._draining = True  # gunicorn still replaces workers during the drain
        if self._finished:
            self._handle_term()

    def _on_reload(self) -> None:
        _declared.clear()
        self._load_configuration()
        unchanged = self.generation.client, self.generation.spec  # a configuration in a module is not run again
        self.generation = _Generation(*(_declared[self._index] if self._index < len(_declared) else unchanged))

    def _run_event_loop(self) -> None:
        """gevent delivers SIGCHLD through its event loop, which the master of gunicorn 25 does not run while it waits.

        It would not replace workers that exit, and the instance would stay registered without any.
        """
        time.sleep(0.001)
        self._check_workers()

    def _run(self) -> None:
        generation = self.generation
        server = ServerRegistration(generation.client, generation.spec)
        try:
            while not self._draining and not self._exiting:
                if generation is not self.generation:
                    generation = self.generation
                    server.reload(generation.client, generation.spec)
                server.poll(bool(generation.started[0]))
                time.sleep(POLL_INTERVAL)
            if not self._exiting:
                server.drain()
            if not self._exiting:
                self._arbiter.handle_term = self._handle_term
                os.kill(self._arbiter.pid, signal.SIGTERM)
            while not self._exiting:
                time.sleep(POLL_INTERVAL)
            server.close(self._crash)
        finally:
            self._finished = True


def _start_native_thread(run: Callable[[], None]) -> None:
    """After gevent's patch, a Thread is a greenlet. It would not run while the master waits, and would survive a fork.

    A native thread has its own event loop, which also runs the greenlets that it starts.
    """
    if monkey := sys.modules.get("gevent.monkey"):
        monkey.get_original("_thread", "start_new_thread")(run, ())
    else:
        threading.Thread(target=run, name="registry-gunicorn", daemon=True).start()
