"""A live copy of the instances of one service."""

from __future__ import annotations

import asyncio
import json
import socket
import sys
import threading
import time
from collections.abc import Awaitable, Callable, Collection
from contextlib import closing, suppress
from http.client import HTTPResponse
from typing import TypeVar
from urllib.parse import SplitResult

from . import _fork
from ._balancer import Balancer, Choice, traffic_rule
from ._log import log
from ._model import Instance, NoInstanceError, RegistryError
from ._outcomes import causes, is_connect_failure, is_failure
from ._resource import Resource, notify
from ._transport import MIN_TIMEOUT, Retry, Transport, decode_error, jitter
from ._watch import Replica, read_events

T = TypeVar("T")

MAX_SILENCE = 15  # nodes send a message at least every five seconds
MAX_AGE = 10  # a node whose data is older may be partitioned
MAX_CATCH_UP = 1  # after a fork, the wait for current instances before the inherited ones are used
MAX_FIRST_WAIT = 10
MAX_ATTEMPTS = 3


class View(Resource):
    """The instances of a service, which a daemon thread keeps up to date. Thread-safe. Created by `Client.view`.

    During an outage, the view keeps its instances, `stale` is true, and `error` is the cause. In the child of a fork,
    the first use restarts the thread.
    """

    def __init__(
        self, transport: Transport, service: str, path: str, zone: str, on_change: Callable[[View], object] | None
    ) -> None:
        self.service = service
        self.stale = True
        self.error: RegistryError | None = None
        self._transport, self._path, self._zone, self._on_change = transport, path, zone, on_change
        self._replica = Replica()
        self._balancer = Balancer(zone, [])
        self._changed = threading.Condition()
        self._synced = self._closed = self._running = False
        self._socket: socket.socket | None = None
        self._reconnect_spread = 0.2
        self._forked_at = time.monotonic()
        self._catch_up_by = 0.0
        _fork.tracked.add(self)
        self._start()

    @property
    def instances(self) -> list[Instance]:
        """The instances that should get traffic, sorted by id."""
        self._catch_up()
        return traffic_rule(self._balancer.instances)

    def wait(self, timeout: float | None = MAX_FIRST_WAIT) -> None:
        """Blocks until the first snapshot. Raises RegistryError after the timeout, or at once if it is rejected."""
        self._catch_up()
        with self._changed:
            self._changed.wait_for(self._is_settled, timeout)
            if not self._synced:
                reason = "CANCELLED" if self._closed else "UNREACHABLE"
                error = self.error or RegistryError(reason, f"the view of {self.service} has no snapshot")
                raise error.with_traceback(None)

    def choose(self, exclude: Collection[str] = ()) -> Choice:
        """Chooses an instance whose id is not in `exclude`, or raises NoInstanceError."""
        self._catch_up()
        if choice := self._balancer.choose(exclude):
            return choice
        statuses = sorted({each.status for each in self._balancer.instances})
        why = f"known statuses: {statuses}, {len(exclude)} excluded" if statuses else "none is registered or matches"
        cause = why if self._synced else self.error or "the registry has not responded yet"
        raise NoInstanceError("NO_INSTANCE", f"no instance of {self.service} can be called: {cause}")

    def call(self, request: Callable[[Instance], T]) -> T:
        """Waits for the first snapshot, calls `request` with a chosen instance, and reports the result.

        If no connection was made, up to two other instances are tried. `request` must therefore send only one request.
        """
        self.wait()
        tried: list[str] = []
        choice, outer = self.choose(), sys.exc_info()[1]
        while True:
            try:
                result = request(choice.instance)
            except Exception as error:
                choice = self._fail_over(choice, tried, error, outer)
            else:
                _report(choice, result)
                return result

    async def acall(self, request: Callable[[Instance], Awaitable[T]]) -> T:
        """Like `call`, for a coroutine. Never blocks the event loop."""
        self._start()
        deadline = time.monotonic() + MAX_FIRST_WAIT
        # Polls, because a thread for each waiting call would exhaust the executor of the event loop.
        while time.monotonic() < (self._catch_up_by if self._is_settled() else deadline):
            await asyncio.sleep(0.02)
        self.wait(0)
        tried: list[str] = []
        choice, outer = self.choose(), sys.exc_info()[1]
        while True:
            try:
                result = await request(choice.instance)
            except Exception as error:
                choice = self._fail_over(choice, tried, error, outer)
            else:
                _report(choice, result)
                return result

    def close(self) -> None:
        """Stops the updates. The view keeps its last instances."""
        with self._changed:
            self._closed = self.stale = True
            self._changed.notify_all()
        if self._socket:
            with suppress(OSError):
                socket.socket.shutdown(self._socket, socket.SHUT_RDWR)  # leaves the TLS state to the reading thread

    def _fail_over(self, choice: Choice, tried: list[str], error: Exception, outer: BaseException | None) -> Choice:
        chain = causes(error, outer)
        _report(choice, *chain)
        tried.append(choice.instance.id)
        repeatable = len(tried) < MAX_ATTEMPTS and any(map(is_connect_failure, chain))
        if repeatable and (other := self._balancer.choose(tried)):
            return other
        raise error

    def _is_settled(self) -> bool:
        error = self.error
        return self._synced or self._closed or (error is not None and not error.transient)

    def _start(self) -> None:
        with self._changed:
            if self._running or self._closed:
                return
            if self._synced and time.monotonic() - self._forked_at > MAX_CATCH_UP:
                self._replica.position, self._catch_up_by = "", time.monotonic() + MAX_CATCH_UP
            threading.Thread(target=self._run, name="registry-view", daemon=True).start()
            self._running = True

    def _catch_up(self) -> None:
        if self.stale:
            self._start()
            with self._changed:
                self._changed.wait_for(lambda: not self.stale, self._catch_up_by - time.monotonic())

    def _run(self) -> None:
        retry = Retry(self._transport, f"The view of {self.service}")
        while not self._closed:
            try:
                with retry.attempt() as node:
                    self._watch(node, retry)
            except RegistryError as error:
                spread = 0 if self.stale else jitter.uniform(0, self._reconnect_spread)
                if error.reason == "REVISION_IN_FUTURE":
                    self._replica.position = ""
                self._set_state(stale=True, error=error)
                if error.reason == "INVALID_FIELD":
                    log.error("The view of %s was rejected: %s", self.service, error)
                    return
                delay = 0 if self._closed else spread + retry.failed(error)
                with self._changed:
                    self._changed.wait_for(lambda: self._closed, delay)

    def _watch(self, node: SplitResult, retry: Retry) -> None:
        position, self._replica.parts = self._replica.position, []
        # A resumed watch cannot go back in time. For a first snapshot, stale data is better than none.
        local = position or (not self._synced and retry.failures >= 2)
        path = self._path + ("&read.consistency=local" if local else "")
        headers = {"Last-Event-ID": position} if position else {}
        with closing(self._transport.connect(node, retry.timeout)) as connection:
            self._socket = stream = connection.sock
            with self._transport.send(connection, node, "GET", path, None, headers) as response:
                stream.settimeout(max(MAX_SILENCE, retry.timeout))
                self._follow(node, response, retry)
        raise ConnectionError("the watch was closed")

    def _follow(self, node: SplitResult, response: HTTPResponse, retry: Retry) -> None:
        opened = time.monotonic()
        for event in read_events(response):
            kind = event.get("event", "")
            if self._closed:
                return
            if kind == "error":
                raise decode_error(node, 200, event["data"].encode())
            if kind not in ("snapshot", "synced", "changes", "bookmark", "resync"):
                continue
            message = json.loads(event["data"])[kind]
            self._reconnect_spread = message.get("reconnect_spread_millis", 0) / 1000 or self._reconnect_spread
            if not self._replica.apply(kind, message, event.get("id", "")):
                continue
            if changed := self._replica.expire() or kind != "bookmark":
                self._balancer.replace(sorted(self._replica.instances.values(), key=lambda each: each.id))
            self._synced = True
            stale = int(message.get("header", {}).get("age_millis", 0)) > MAX_AGE * 1000
            self._set_state(stale, self.error if stale else None)
            if changed:
                notify(self._on_change, self)
            if not stale:
                retry.timeout = MIN_TIMEOUT
                retry.succeeded()
            elif time.monotonic() - opened >= MAX_AGE:
                raise RegistryError("NO_QUORUM", f"{node.geturl()} has no quorum, so its data may be stale")

    def _set_state(self, stale: bool, error: RegistryError | None) -> None:
        with self._changed:
            if not self._closed:
                self.stale, self.error = stale, error
                self._catch_up_by = self._catch_up_by if stale else 0
                self._changed.notify_all()

    def _after_fork(self) -> None:
        self._changed = threading.Condition()
        self._balancer = Balancer(self._zone, sorted(self._replica.instances.values(), key=lambda each: each.id))
        if self._running:
            self._forked_at = time.monotonic()
        self._running, self.stale, self._socket = False, True, None


def _report(choice: Choice, *outcomes: object) -> None:
    if any(map(is_failure, outcomes)):
        choice.failed()
    else:
        choice.succeeded()
