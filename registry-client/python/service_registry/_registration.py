"""Keeps one instance registered."""

import atexit
import dataclasses
import math
import threading
import time
import uuid
import weakref
from collections.abc import Callable, Mapping
from typing import Literal
from urllib.parse import urlencode

from . import _crash, _fork
from ._connection import jitter
from ._log import flush_log, log
from ._model import InstanceSpec, Json, RegistryError, Status, encode_spec, require
from ._resource import Resource, notify
from ._transport import MAX_DELAY, MAX_TIMEOUT, MIN_TIMEOUT, Retry, Transport, segment

RegistrationState = Literal["registering", "registered", "replaced", "rejected", "closed"]

DRAIN_TIME = 2  # for callers to learn of the drain
MAX_DRAIN_TIME = 5  # if the registry does not confirm it
MAX_CLOSE_TIME = 5
MAX_STOPPING_DELAY = 1
RECLAIM_INTERVAL = 5
MAX_REASON_LENGTH = 255

_registrations: weakref.WeakSet[Registration] = weakref.WeakSet()


def renewal_delay(delay: float, wall_time: float) -> float:
    """Shortens a delay so that it ends on a half second of the wall clock, where renewals share a log entry."""
    if delay > 2:
        delay -= (wall_time + delay) % 0.5
    # The minimum leaves a turn for an update, even if renewals take longer than their interval.
    return max(delay, 0.05)


class Registration(Resource):
    """An instance whose lease a daemon thread renews. Thread-safe. Created by `Client.register`.

    `error` is the cause of the current failure, if any. In the child of a fork, the registration is closed, and the
    parent keeps the instance registered.
    """

    def __init__(
        self, transport: Transport, path: str, spec: InstanceSpec, on_change: Callable[[Registration], object] | None
    ) -> None:
        self.spec = spec
        self.state: RegistrationState = "registering"
        self.lease_id = ""
        self.error: RegistryError | None = None
        self._service_path, self._path = path, f"{path}/{segment(spec.id)}"
        self._name = f"The registration of {spec.service}/{spec.id}"
        self._on_change = on_change
        self._changed = threading.Condition()
        self._unconfirmed: Json = {}  # the updated fields; replaced, never modified
        self._drained_at = self._close_by = math.inf
        self._crash = ""  # its reason
        # Only the thread uses the remaining fields.
        self._retry = Retry(transport, self._name)
        # Two hung nodes must not use up a short TTL.
        self._retry.min_timeout = min(MIN_TIMEOUT, max(0.5, spec.ttl / 7.5))
        self._retry.max_delay = min(MAX_DELAY, spec.ttl / 6)
        self._client_id, self._sequence = str(uuid.uuid4()), 0
        self._pending: Json | None = None  # the Register request, which must not change between attempts
        self._due = self._expires_at = 0.0
        self._thread = threading.Thread(target=self._run, name="registry-registration", daemon=True)
        _fork.tracked.add(self)
        _registrations.add(self)
        self._thread.start()

    def wait(self, timeout: float | None = 30) -> None:
        """Blocks until the instance is registered with all updates.

        Raises RegistryError after the timeout, or at once if the registry denies or rejects the request.
        """

        def done() -> bool:
            return self.state == "registered" and not self._unconfirmed

        _fork.check()
        with self._changed:
            self._changed.wait_for(
                lambda: done() or self.state == "closed" or (self.error and not self.error.transient), timeout
            )
            if not done():
                reason = {"closed": "CANCELLED", "replaced": "LEASE_REPLACED"}.get(self.state, "UNREACHABLE")
                raise self.error or RegistryError(reason, f"{self._name} is not confirmed (state: {self.state})")

    def update(
        self, *, status: Status | None = None, weight: int | None = None, metadata: Mapping[str, str] | None = None
    ) -> None:
        """Changes the given fields in the background. `metadata` replaces all entries."""
        _fork.check()
        if self.state in ("closed", "rejected"):
            raise RuntimeError(f"{self._name} is {self.state} in this process")
        given = {"status": status, "weight": weight, "metadata": metadata}
        self._change({name: value for name, value in given.items() if value is not None})

    def drain(self) -> None:
        """Sets the status DRAINING, and blocks until callers have had time to notice: two to five seconds."""
        _fork.check()
        with self._changed:
            self._start_draining()
            while self.state == "registered" and not self._crash:
                if not 0 < (left := self._drained_at - time.monotonic()) < math.inf:
                    break
                self._changed.wait(left)

    def close(self) -> None:
        """Drains the instance, and deregisters it. If that fails for five seconds, the lease is left to expire.

        If an exception or a failing `sys.exit` has led here, through `with`, `finally` or `except`, it reports a crash.
        """
        self._note_crash(_crash.of_closing_caller())
        self._start_closing()
        if self.state != "closed" and threading.current_thread() is not self._thread:
            self._thread.join(self._close_by - time.monotonic())
            if self.state == "registered":
                log.warning("%s was not removed, and will expire: %s", self._name, self.error or "no response")
                flush_log()  # a server's worker may exit without running atexit
        self._transition("closed")

    def close_as_crashed(self, reason: str) -> None:
        """Deregisters the instance at once, as a loss. The history of its service shows the reason."""
        require(isinstance(reason, str) and reason, "reason", reason, "a text such as 'the disk is full'")
        self._note_crash(reason)
        self.close()

    def _note_crash(self, reason: str) -> None:
        _fork.check()
        with self._changed:
            self._crash = self._crash or reason[:MAX_REASON_LENGTH]
            self._changed.notify_all()

    def _start_draining(self) -> None:
        if not self._crash:
            self._change({"status": "DRAINING"})

    def _abandon(self) -> None:
        """Stops the renewals, but leaves the instance registered. Waits, so that no request follows."""
        self._transition("closed")
        self._thread.join(MAX_CLOSE_TIME)

    def _change(self, changes: Json) -> None:
        with self._changed:
            self.spec = dataclasses.replace(self.spec, **changes)
            encoded = encode_spec(self.spec)
            encoded["metadata"] = {"entries": encoded["metadata"]}
            self._unconfirmed = {**self._unconfirmed, **{name: encoded[name] for name in changes}}
            draining = self.spec.status == "DRAINING"
            self._drained_at = min(self._drained_at, time.monotonic() + MAX_DRAIN_TIME) if draining else math.inf
            self._changed.notify_all()

    def _start_closing(self) -> None:
        self.drain()
        with self._changed:
            self._close_by = min(self._close_by, time.monotonic() + MAX_CLOSE_TIME)
            self._changed.notify_all()

    def _run(self) -> None:
        while step := self._next_step():
            try:
                step()
                self._succeeded()
            except RegistryError as error:
                self._failed(error)

    def _next_step(self) -> Callable[[], None] | None:
        with self._changed:
            while self.state not in ("rejected", "closed"):
                registered = self.state == "registered"
                if self._close_by < math.inf:
                    return self._deregister if registered else None
                if (left := self._due - time.monotonic()) <= 0:
                    return self._renew if registered else self._register
                if registered and self._unconfirmed:
                    return self._send_update
                self._changed.wait(left)
        return None

    def _succeeded(self) -> None:
        self.error = None
        self._retry.succeeded()

    def _failed(self, error: RegistryError) -> None:
        if not error.transient:
            self._pending = None  # the registry would return the same result for the same request id
        if error.reason in ("LEASE_REPLACED", "INSTANCE_EXISTS"):
            self._succeeded()
            if self.state != "replaced":
                log.warning("%s was replaced by another process; waiting until its id is vacant", self._name)
            self._due = time.monotonic() + RECLAIM_INTERVAL * jitter.uniform(0.8, 1.2)
            self._transition("replaced")
        elif error.reason in ("LEASE_UNKNOWN", "INSTANCE_NOT_FOUND"):
            self._succeeded()
            self._due = 0
            self._transition("registering")
        elif error.reason in ("INVALID_FIELD", "REQUEST_ENTITY_TOO_LARGE") and self.state != "registered":
            log.error("%s was rejected: %s", self._name, error)
            self.error = error
            self._transition("rejected")
        else:
            delay = self._retry.failed(error, self._max_requested_delay())
            with self._changed:
                self.error, close_by = error, self._close_by
                self._changed.notify_all()
                self._changed.wait_for(lambda: self._close_by != close_by, delay)

    def _max_requested_delay(self) -> float:
        """Limits the delay that a node asks for, so that a renewal, a drain or a deregistration is retried in time."""
        now = time.monotonic()
        stopping = self._close_by < math.inf or now < self._drained_at < math.inf
        limit = MAX_STOPPING_DELAY if stopping else MAX_DELAY
        return min(limit, (self._expires_at - now) / 3) if now < self._expires_at else limit

    def _register(self) -> None:
        if not self._pending:
            condition: Json = {"previous_lease_id": self.lease_id} if self.lease_id else {}
            if self.state == "replaced":
                condition = self._reclaim_condition()
            self._pending = {"request_id": self._request_id(), "instance": encode_spec(self.spec), **condition}
        sent = time.monotonic()
        with self._retry.request("POST", self._service_path, self._pending) as response:
            self.lease_id = response["lease_id"]
        self._pending = None
        self._retry.max_timeout = min(MAX_TIMEOUT, max(5, self.spec.ttl / 2))
        self._schedule_renewal(sent)
        log.info("%s has lease %s", self._name, self.lease_id)
        self._transition("registered")

    def _reclaim_condition(self) -> Json:
        """Returns a precondition with which a registration cannot replace a live holder of the id."""
        try:
            with self._retry.request("GET", self._path) as response:
                holder = response["instance"]
                if holder["status"] == "EFFECTIVE_STATUS_LAPSED" and not holder["healthy"]:
                    return {"previous_lease_id": holder["lease_id"]}
        except RegistryError as error:
            if error.reason in ("INSTANCE_NOT_FOUND", "PERMISSION_DENIED"):
                return {"if_absent": True}
            raise
        raise RegistryError("INSTANCE_EXISTS", "the id is in use", 409)

    def _renew(self) -> None:
        sent = time.monotonic()
        with self._retry.request("POST", "/v1/leases:renew", {"lease_ids": [self.lease_id]}) as response:
            status = response["renewals"][0]["status"].removeprefix("RENEWAL_STATUS_")
        if status in ("UNKNOWN", "REPLACED"):
            raise RegistryError(f"LEASE_{status}", "the lease was not renewed", 400)
        if status == "DENIED":
            raise RegistryError("PERMISSION_DENIED", "the caller lacks the register permission", 403)
        self._schedule_renewal(sent)

    def _schedule_renewal(self, sent: float) -> None:
        self._expires_at = sent + self.spec.ttl
        delay = sent + self.spec.ttl / 3 * jitter.uniform(0.8, 1) - time.monotonic()
        self._due = time.monotonic() + renewal_delay(delay, time.time())

    def _send_update(self) -> None:
        changes = self._unconfirmed
        request = {"request_id": self._request_id(), "lease_id": self.lease_id, **changes}
        with self._retry.request("PATCH", self._path, request), self._changed:
            if self._unconfirmed is changes:
                self._unconfirmed = {}
                if self.spec.status == "DRAINING":
                    self._drained_at = min(self._drained_at, time.monotonic() + DRAIN_TIME)
                self._changed.notify_all()

    def _deregister(self) -> None:
        path, crash = f"{self._path}?lease_id={self.lease_id}", self._crash
        query = "&" + urlencode({"crashed": "true", "reason": crash}, errors="replace") if crash else ""
        try:
            with self._retry.request("DELETE", path + query) as response:
                recorded = response.get("reason_recorded")
        except RegistryError as error:
            if not crash or error.reason != "INVALID_FIELD":
                raise
            with self._retry.request("DELETE", path):  # a node of release 1.3 rejects the parameters
                recorded = False
        if crash and not recorded:
            log.warning("%s has crashed, but a cluster before release 2.0 records a planned stop", self._name)
        self._transition("closed")

    def _request_id(self) -> Json:
        # lowest_unanswered makes the registry reject earlier requests that arrive late.
        self._sequence += 1
        return {"client_id": self._client_id, "sequence": self._sequence, "lowest_unanswered": self._sequence}

    def _transition(self, state: RegistrationState) -> None:
        with self._changed:
            if self.state in (state, "closed"):
                return
            self.state = state
            self._changed.notify_all()
        notify(self._on_change, self)

    def _after_fork(self) -> None:
        self._changed = threading.Condition()
        self.state = "closed"


@atexit.register
def _report_uncaught_exception() -> None:
    if reason := _crash.of_main_thread():
        registrations = list(_registrations)
        for each in registrations:  # first for all, so that their waiting times overlap
            each._note_crash(reason)
            each._start_closing()
        for each in registrations:
            each.close()
