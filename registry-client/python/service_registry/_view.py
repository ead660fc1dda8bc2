"""A live copy of the instances of one service."""

import asyncio
import json
import math
import socket
import threading
import time
from collections.abc import Awaitable, Callable, Collection
from contextlib import closing, suppress
from http.client import HTTPResponse
from urllib.parse import SplitResult

from . import _fork
from ._balancer import Balancer, Choice, traffic_rule
from ._call import Call
from ._connection import jitter
from ._log import log
from ._model import Instance, NoInstanceError, RegistryError, split_service
from ._resource import Resource, notify
from ._transport import MIN_TIMEOUT, Retry, Transport, decode_error
from ._watch import Replica, read_events

MAX_SILENCE = 15  # nodes send a message at least every five seconds
MAX_AGE = 10  # a node whose data is older may be partitioned
MAX_CATCH_UP = 1  # after a fork, the wait for current instances before inherited healthy ones are used
MAX_FIRST_WAIT = 10
MAX_TURN_POLL = 0.5  # random polls share the turns fairly, and spread the reconnects
MIN_RESTART_INTERVAL = 1  # of a thread that keeps dying


class View(Resource):
    """The instances of a service, which a daemon thread keeps up to date. Thread-safe. Created by `Client.view`.

    During an outage, the view keeps its instances, `stale` is true, and `error` is the cause. If the thread is missing,
    as in the child of a fork, the next use restarts it.
    """

    def __init__(
        self,
        transport: Transport,
        service: str,
        path: str,
        replica: Replica,
        zone: str,
        on_change: Callable[[View], object] | None,
    ) -> None:
        self.service = service
        self._host = split_service(service)[1].lower()  # in the URLs that the adapters send to its instances
        self._stale = True
        self._error: RegistryError | None = None
        self._transport, self._path, self._zone, self._on_change = transport, path, zone, on_change
        self._replica = replica
        self._balancer = Balancer(zone, [])
        self._changed = threading.Condition()
        self._synced = self._closed = False
        # Identifies the current run of the thread. Any other run must end: gevent's threads survive a fork.
        self._watcher: object | None = None
        self._socket: socket.socket | None = None
        self._reconnect_spread = 0.2
        self._reported = ""  # the service that the current stream has reported
        self._updated_at = self._stopped_at = self._start_at = self._catch_up_by = -math.inf
        _fork.tracked.add(self)
        self._check()

    @property
    def stale(self) -> bool:
        """True if the view is not receiving updates."""
        self._check()
        return self._stale

    @property
    def error(self) -> RegistryError | None:
        """The reason why the view is stale, if it is known."""
        self._check()
        return self._error

    @property
    def instances(self) -> list[Instance]:
        """The instances that should get traffic, sorted by id."""
        self._catch_up()
        return traffic_rule(self._balancer.instances)

    def wait(self, timeout: float | None = MAX_FIRST_WAIT) -> None:
        """Blocks until the first snapshot. Raises RegistryError after the timeout, or at once if it is rejected."""
        deadline = time.monotonic() + (math.inf if timeout is None else timeout)
        self._catch_up(0 if self._synced else deadline)
        if self._synced:
            return
        with self._changed:
            self._changed.wait_for(self._is_settled, timeout and deadline - time.monotonic())
            if not self._synced:
                reason = "CANCELLED" if self._closed else "UNREACHABLE"
                error = self._error or RegistryError(reason, f"the view of {self.service} has no snapshot")
                raise error.with_traceback(None)

    def choose(self, exclude: Collection[str] = ()) -> Choice:
        """Chooses an instance whose id is not in `exclude`, or raises NoInstanceError."""
        self._catch_up()
        if choice := self._balancer.choose(exclude):
            return choice
        statuses = sorted({each.status for each in self._balancer.instances})
        none = "none is passing" if self._replica.passing_only else "none is registered or matches"
        if elsewhere := ", ".join(self._replica.elsewhere):
            none += f"; a service of that name exists in another namespace: {elsewhere}"
        why = f"known statuses: {statuses}, {len(exclude)} excluded" if statuses else none
        cause = why if self._synced else self._error or "the registry has not responded yet"
        raise NoInstanceError("NO_INSTANCE", f"no instance of {self.service} can be called: {cause}")

    def call[T](self, request: Callable[[Instance], T], *, repeat: bool = True) -> T:
        """Waits for the first snapshot, calls `request` with a chosen instance, and reports the result.

        If no connection was made, `request` is repeated with up to two other instances, unless it has sent a stream or
        a multipart body. Set `repeat` to false if it consumes a stream itself, or does more than send one request.
        """
        call = self._begin()
        while True:
            try:
                result = request(call.choice.instance)
            except BaseException as error:
                if call.failed_elsewhere(error):
                    raise
                call.raised(error)
                if not repeat or call.had_stream(error) or not call.fail_over(error):
                    raise
            else:
                call.returned(result)
                return result

    async def acall[T](self, request: Callable[[Instance], Awaitable[T]], *, repeat: bool = True) -> T:
        """Like `call`, for a coroutine. Never blocks the event loop."""
        call = await self._abegin()
        while True:
            try:
                result = await request(call.choice.instance)
            except BaseException as error:
                if await call.afailed_elsewhere(error):
                    raise
                call.raised(error)
                if not repeat or call.had_stream(error) or not call.fail_over(error):
                    raise
            else:
                call.returned(result)
                return result

    def close(self) -> None:
        """Stops the updates. The view keeps its last instances."""
        _fork.check()
        with self._changed:
            self._closed = self._stale = True
            self._watcher = None
            self._changed.notify_all()
        if self._socket:
            with suppress(OSError):
                socket.socket.shutdown(self._socket, socket.SHUT_RDWR)  # leaves the TLS state to the reading thread

    def _begin(self) -> Call:
        self.wait()
        return Call(self._balancer, self.choose())

    async def _abegin(self) -> Call:
        deadline = time.monotonic() + MAX_FIRST_WAIT
        self._check(0 if self._synced else deadline)
        # Polls, because a thread for each waiting call would exhaust the executor of the event loop.
        while time.monotonic() < (self._catch_up_by if self._is_settled() else deadline):
            await asyncio.sleep(0.02)
        self.wait(0)
        return Call(self._balancer, self.choose())

    def _is_settled(self) -> bool:
        error = self._error
        return self._synced or self._closed or (error is not None and not error.transient)

    def _catch_up(self, deadline: float = 0) -> None:
        self._check(deadline)
        if self._stale:
            with self._changed:
                while (left := self._catch_up_by - time.monotonic()) > 0:
                    self._changed.wait(left)

    def _check(self, deadline: float | None = None) -> None:
        """Notices a new process, a missing thread and a stuck one. Blocks only if there is a deadline."""
        _fork.check()
        if not self._watcher:
            self._start(deadline)
        elif not self._stale and time.monotonic() - self._updated_at > MAX_SILENCE:
            cause = "a node is silent, on_change blocks, or the process was paused"
            self._set_state(True, RegistryError("UNREACHABLE", f"no update for {MAX_SILENCE} s: {cause}"))
            log.warning("The view of %s is stale: %s", self.service, self._error)

    def _start(self, deadline: float | None) -> None:
        """Starts the thread. In a process that must not have one, fetches a snapshot in the calling thread instead."""
        now, inline = time.monotonic(), _fork.is_uwsgi_master()
        with self._changed:
            outdated = now - self._stopped_at > MAX_CATCH_UP
            if self._watcher or self._closed or now < self._start_at:
                return
            if inline and (deadline is None or (self._synced and not outdated)):
                return
            if self._synced and outdated:
                patience = MAX_CATCH_UP if traffic_rule(self._balancer.instances) else MAX_FIRST_WAIT
                self._replica.position, self._catch_up_by = "", now + patience
            watcher = self._watcher = object()
        if inline:
            return self._run(watcher, max(deadline or 0, now + MAX_CATCH_UP))
        try:
            # Without the lock, which may be older than gevent's patch, and then excludes no greenlet.
            _fork.start_thread("registry-view", lambda: self._run(watcher, None))
        except BaseException:
            self._stopped(watcher, MIN_RESTART_INTERVAL)
            raise

    def _run(self, watcher: object, deadline: float | None) -> None:
        """Follows the service. With a deadline, it ends at the first update."""
        retry, pause = Retry(self._transport, f"The view of {self.service}"), 0.0
        try:
            while self._watcher is watcher:
                try:
                    with retry.attempt() as node:
                        while self._watch(node, retry, watcher, once=deadline is not None):
                            pass
                        return
                except RegistryError as error:
                    if self._watcher is not watcher:
                        return
                    spread = 0 if self._stale else jitter.uniform(0, self._reconnect_spread)
                    if error.reason == "REVISION_IN_FUTURE":
                        self._replica.position = ""
                    self._set_state(stale=True, error=error)
                    if error.reason == "INVALID_FIELD":
                        log.error("The view of %s was rejected: %s", self.service, error)
                        pause = math.inf
                        return
                    delay = spread + retry.failed(error)
                    if deadline is not None and (not error.transient or time.monotonic() + delay > deadline):
                        return
                    with self._changed:
                        self._changed.wait_for(lambda: self._closed, delay)
                        # A view for which callers may be waiting needs no turn.
                        needs_turn = retry.all_nodes_failed and self._synced and deadline is None
                        needs_turn = needs_turn and self._catch_up_by < time.monotonic()
                        while needs_turn and self._watcher is watcher and not self._transport.outage.take_turn():
                            self._changed.wait(jitter.uniform(0, MAX_TURN_POLL))
        except BaseException as error:
            if self._watcher is not watcher:
                return  # such as a greenlet in the child of a fork, whose socket has been closed
            self._set_state(stale=True, error=RegistryError("UNREACHABLE", f"the thread has died: {error!r}"))
            pause = MIN_RESTART_INTERVAL
            raise
        finally:
            self._stopped(watcher, pause)

    def _stopped(self, watcher: object, pause: float) -> None:
        """Records the end of a run. The next one may start after `pause` seconds."""
        with self._changed:
            if self._watcher is watcher:
                self._stopped_at = time.monotonic()
                self._stale, self._start_at, self._catch_up_by = True, self._stopped_at + pause, -math.inf
                self._watcher = None
                self._changed.notify_all()

    def _watch(self, node: SplitResult, retry: Retry, watcher: object, once: bool) -> bool:
        """Follows one stream. Returns true if it must be resumed, because the client has learned its service."""
        self._reported = self._transport.reported_service()
        position, self._replica.parts = self._replica.position, []
        # A resumed watch cannot go back in time. For a first snapshot, stale data is better than none.
        local = position or (not self._synced and retry.failures >= 2)
        path = self._path + ("&read.consistency=local" if local else "")
        headers = self._transport.credentials() | ({"Last-Event-ID": position} if position else {})
        with closing(self._transport.connect(node, retry)) as connection:
            if self._watcher is not watcher:
                return False
            self._socket = stream = connection.sock
            with self._transport.send(connection, node, "GET", path, None, headers) as response:
                stream.settimeout(max(MAX_SILENCE, retry.timeout))
                return self._follow(node, response, retry, watcher, once)

    def _follow(self, node: SplitResult, response: HTTPResponse, retry: Retry, watcher: object, once: bool) -> bool:
        opened = time.monotonic()
        for event in read_events(response):
            kind = event.get("event", "")
            if self._watcher is not watcher:
                return False
            if kind == "error":
                raise decode_error(node, 200, event["data"].encode())
            if kind not in ("snapshot", "synced", "changes", "bookmark", "resync"):
                continue
            message = json.loads(event["data"])[kind]
            self._reconnect_spread = message.get("reconnect_spread_millis", 0) / 1000 or self._reconnect_spread
            if not self._replica.apply(kind, message, event.get("id", "")):
                continue
            self._transport.outage.end()  # even if the data is stale
            if changed := self._replica.expire() or kind != "bookmark":
                self._balancer.replace(self._replica.sorted())
            self._synced, self._updated_at = True, time.monotonic()
            stale = int(message.get("header", {}).get("age_millis", 0)) > MAX_AGE * 1000
            self._set_state(stale, self._error if stale else None)
            if changed:
                notify(self._on_change, self)
            if once:
                return False
            if not stale:
                retry.timeout = MIN_TIMEOUT
                retry.succeeded()
                if self._reported != self._transport.reported_service():
                    return True
            elif time.monotonic() - opened >= MAX_AGE:
                raise RegistryError("NO_QUORUM", f"{node.geturl()} has no quorum, so its data may be stale")
        raise ConnectionError("the watch was closed")

    def _set_state(self, stale: bool, error: RegistryError | None) -> None:
        with self._changed:
            if not self._closed:
                self._stale, self._error = stale, error
                self._catch_up_by = self._catch_up_by if stale else -math.inf
                self._changed.notify_all()

    def _after_fork(self) -> None:
        self._changed = threading.Condition()
        self._balancer = Balancer(self._zone, self._replica.sorted())
        if self._watcher:
            self._stopped_at = _fork.forked_at
        self._watcher, self._stale, self._socket = None, True, None
