"""HTTP requests to the nodes, and the policy for retrying them."""

import json
import math
import os
import socket
import ssl
import time
import weakref
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from http.client import BadStatusLine, HTTPConnection, HTTPException, HTTPResponse
from urllib.parse import SplitResult, quote

from . import _fork
from ._connection import AddressOrder, NodeConnection, TlsNodeConnection, jitter
from ._log import log
from ._members import MemberList, Members, decode_members
from ._model import Json, RegistryError, split_service

MIN_TIMEOUT = 2.0  # short enough to try several nodes within a TTL
MAX_TIMEOUT = 30.0
MAX_BACKOFF = 4.0
MAX_DELAY = 30.0  # even if a node asks for more
MIN_OUTAGE_FAILURES = 3  # a single URL may be a load balancer with several nodes
WARN_AFTER = 5  # longer than a leader election
WARN_INTERVAL = 60
MAX_IDLE_CONNECTIONS = 4
MAX_MESSAGE_BYTES = 256 << 20  # enough for a lookup of 100,000 instances

NOT_HTTP = "no HTTP/1.1 response (expected: the HTTP port of a node, not its gRPC port)"


def segment(name: str) -> str:
    # "." and ".." would be relative paths. Nodes ignore the appended space.
    return quote(name + " " if name in (".", "..") else name, safe="")


def read_body(response: HTTPResponse) -> bytes:
    body = bytearray()
    # In small parts, because read() may allocate as much memory as it is asked for.
    while len(body) < MAX_MESSAGE_BYTES and (part := response.read(1 << 16)):
        body += part
    return bytes(body)


def decode_error(node: SplitResult, status: int, body: bytes) -> RegistryError:
    try:
        problem = json.loads(body)
        retry_after = int(problem.get("particulars", {}).get("retry_after_millis", 0)) / 1000
        return RegistryError(problem["reason"], problem["detail"], problem["status"], retry_after)
    except (ValueError, LookupError, TypeError, AttributeError):
        return RegistryError("UNREACHABLE", f"{node.geturl()}: HTTP {status}, not a response of the registry")


class Outage:
    """The backoff that the views of a client share while every node fails.

    It has no lock, which a fork could inherit. A race at worst adds a round of attempts, or delays one by a turn.
    """

    def __init__(self) -> None:
        self._backoff = self._next_turn = 0.0

    def begin(self) -> None:
        self._backoff = self._backoff or 0.5

    def end(self) -> None:
        self._backoff = self._next_turn = 0.0

    def take_turn(self) -> bool:
        """Returns true if the caller may try the nodes. Turns are timed, so a hung attempt blocks no other view."""
        if (now := time.monotonic()) < self._next_turn:
            return False
        self._next_turn = now + self._backoff * jitter.uniform(1, 1.5)
        self._backoff = min(2 * self._backoff, MAX_BACKOFF)
        return True


class ProcessService:
    """The service of the server in this process, whose application may have a client that registers nothing."""

    name = ""

    @classmethod
    def adopt(cls, service: str) -> None:
        cls.name = cls.name or split_service(service)[1]


class Transport:
    """The nodes, credentials and idle connections of one client. Thread-safe."""

    def __init__(
        self,
        nodes: list[SplitResult],
        allowed: Callable[[SplitResult], bool],
        token: Callable[[], str],
        tls: Callable[[], ssl.SSLContext | None],
    ) -> None:
        """`allowed` returns true for the URLs to which the credentials may be sent."""
        self.members = Members(nodes, self._list_members, allowed)
        self.service = ""  # configured, or else that of the first registration
        self.outage = Outage()
        self.orders: defaultdict[SplitResult, AddressOrder] = defaultdict(AddressOrder)
        self._token = token
        self._tls = tls
        self._idle: defaultdict[SplitResult, list[NodeConnection]] = defaultdict(list)
        self._sockets: weakref.WeakSet[socket.socket] = weakref.WeakSet()
        _fork.tracked.add(self)

    def credentials(self) -> Json:
        """Returns the header with the token. It is read before connecting, which may take the last file descriptor."""
        return {"Authorization": f"Bearer {token}"} if (token := self._token()) else {}

    def reported_service(self) -> str:
        return self.service or ProcessService.name

    def request(self, node: SplitResult, retry: Retry, method: str, path: str, body: Json | None) -> Json:
        headers = self.credentials()
        try:
            connection = self._idle[node].pop()
        except IndexError:
            connection = self.connect(node, retry)
        retry.on_address(connection.address)
        try:
            connection.sock.settimeout(retry.timeout)
            with self.send(connection, node, method, path, body, headers) as response:
                result: Json = json.loads(read_body(response))
        except BaseException:
            connection.close()
            self.close_idle()
            raise
        if connection.sock and len(self._idle[node]) < MAX_IDLE_CONNECTIONS:
            self._idle[node].append(connection)
        else:
            connection.close()
        return result

    def connect(self, node: SplitResult, retry: Retry) -> NodeConnection:
        connection = NodeConnection(node.netloc, timeout=retry.timeout)
        with _fork.delay_forks():
            if node.scheme == "https":
                connection = TlsNodeConnection(node.netloc, timeout=retry.timeout, context=self._tls())
            connection.open(self.orders[node], retry.on_address)
            self._sockets.add(connection.sock)
        return connection

    def send(
        self, connection: HTTPConnection, node: SplitResult, method: str, path: str, body: Json | None, headers: Json
    ) -> HTTPResponse:
        if service := self.reported_service():
            headers["Registry-Reported-Service"] = service
        if body:
            headers["Content-Type"] = "application/json"
        connection.request(method, node.path + path, json.dumps(body).encode() if body else None, headers)
        response = connection.getresponse()
        if response.status != 200:
            with response:
                raise decode_error(node, response.status, read_body(response))
        return response

    def close_idle(self) -> None:
        for connections in list(self._idle.values()):
            with suppress(IndexError):
                while True:
                    connections.pop().close()

    def _list_members(self, node: SplitResult) -> MemberList:
        retry = Retry(self, "The poll of the members")
        with retry.attempt(node):
            response = self.request(node, retry, "GET", "/v1/members?without_status=true", None)
            return decode_members(response, node.scheme)

    def _after_fork(self) -> None:
        for inherited in list(self._sockets):
            with suppress(OSError, ValueError):  # it may be closed, for which gevent raises ValueError
                os.close(inherited.detach())  # sends nothing, so the parent's connection is unaffected
        self._idle = defaultdict(list)
        self.outage.end()


class Retry:
    """Chooses the node, timeout and delay for the attempts of one task, and logs lasting failures. Not thread-safe."""

    def __init__(self, transport: Transport, task: str) -> None:
        self.failures = 0
        self.all_nodes_failed = False  # as of the last failure
        self.timeout = self.min_timeout = MIN_TIMEOUT
        self.max_timeout = MAX_TIMEOUT
        self.max_delay = MAX_DELAY
        self._transport = transport
        self._task = task
        self._node = transport.members.next(None)  # of the latest attempt
        self._address = ""  # the IP address of the latest attempt, if it has connected
        self._failing_since = 0.0
        self._warned_at = -math.inf

    @contextmanager
    def attempt(self, node: SplitResult | None = None) -> Iterator[SplitResult]:
        """Yields this node or the next one, and converts network errors and malformed responses to RegistryError."""
        self._node = node or self._transport.members.next(self._node if self.failures else None)
        self.timeout = min(self.timeout, self.max_timeout)
        self._address = ""
        try:
            yield self._node
        except (OSError, HTTPException, ValueError, LookupError, TypeError, AttributeError) as error:
            if isinstance(error, TimeoutError):
                self.timeout *= 2
            cause = NOT_HTTP if type(error) is BadStatusLine else repr(error)
            raise RegistryError("UNREACHABLE", f"{self._node.geturl()}: {cause}") from error

    @contextmanager
    def request(self, method: str, path: str, body: Json | None = None) -> Iterator[Json]:
        """Makes one attempt, which also fails if the block cannot decode the response."""
        start = time.monotonic()
        with self.attempt() as node:
            yield self._transport.request(node, self, method, path, body)
        self.timeout = max(self.min_timeout, 2 * (time.monotonic() - start))

    def on_address(self, address: str) -> None:
        self._address = address

    def succeeded(self) -> None:
        self._transport.outage.end()
        self._transport.members.on_response()
        if self.failures:
            self._transport.members.prefer(self._node)
        if self._warned_at > -math.inf:
            log.info("%s has recovered", self._task)
        self.failures, self._warned_at = 0, -math.inf

    def failed(self, error: RegistryError, max_requested: float = MAX_DELAY) -> float:
        """Returns the delay before the next attempt, which is short until every node has been tried."""
        now = time.monotonic()
        if not self.failures:
            self._failing_since = now
        self.failures += 1
        if not error.transient:
            self._transport.close_idle()  # a denial may be part of a successful response; the certificate may be new
        lasting = not error.transient or now - self._failing_since >= WARN_AFTER
        if lasting and now - self._warned_at >= WARN_INTERVAL:
            log.warning("%s is failing, and is being retried: %s", self._task, error)
            self._warned_at = now
        rounds, rest = divmod(self.failures, len(self._transport.members.urls))
        node_failed = error.transient and error.status != 429
        if node_failed:
            self._transport.members.on_failure()
        if node_failed and self._address:
            self._transport.orders[self._node].avoid(self._address)
        self.all_nodes_failed = node_failed and not rest and self.failures >= MIN_OUTAGE_FAILURES
        if self.all_nodes_failed:
            self._transport.outage.begin()
        if node_failed and rest:
            return jitter.uniform(0, 0.1)
        backoff = max(min(0.125 * 2.0 ** min(rounds, 10), MAX_BACKOFF), min(error.retry_after, max_requested))
        return min(backoff, self.max_delay) * jitter.uniform(1, 1.5)
