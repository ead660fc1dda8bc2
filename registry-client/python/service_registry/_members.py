"""Learns the members of the cluster, so that a client outlives the nodes that it was given."""

import math
import socket
import threading
import time
import weakref
from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple
from urllib.parse import SplitResult

from . import _fork
from ._connection import jitter
from ._log import log
from ._model import Json, RegistryError, parse_url
from ._redirect import address

POLL_INTERVAL = 30, 60  # long enough that ten thousand clients put little load on the cluster
POLL_DELAY = 1, 10  # before the first poll and after a failure, so that a node's clients do not poll at once
INDIRECT_POLL_INTERVAL = 300, 600  # behind a load balancer or replicas, where a poll rarely changes anything
ACCEPT_OLDER_AFTER = 300  # in case the cluster was rolled back
MAX_MEMBERS = 64


class MemberList(NamedTuple):
    cluster: tuple[str, str]
    node_id: str  # of the responding node
    log_index: int
    members: dict[SplitResult, str]  # node ids by advertised URL; a read replica lists none


def decode_members(response: Json, scheme: str) -> MemberList:
    header, listed = response["header"], response["members"][:MAX_MEMBERS]
    members = {
        parse_url("http_address", f"{scheme}://{each['http_address']}"): each["node_id"]
        for each in listed
        if each["http_address"]
    }
    cluster = header["cluster_id"], header["founding_id"]
    return MemberList(cluster, header["node_id"], int(header["log_index"]), members)


class Members:
    """The URLs that a client uses. A daemon thread polls the member list, from the first response of any node on.

    A client learns members only if it was given the address of one. Otherwise its URLs are those of load balancers or
    replicas, and it stays with them. The class has no lock, which a fork could inherit.
    """

    def __init__(
        self,
        configured: list[SplitResult],
        fetch: Callable[[SplitResult], MemberList],
        allowed: Callable[[SplitResult], bool],
    ) -> None:
        self.urls = self._configured = jitter.sample(configured, len(configured))  # replaced, never modified
        self._preferred = self.urls[0]
        self._fetch, self._allowed = fetch, allowed
        self._direct = self._closed = False
        self._newest: MemberList | None = None
        self._newest_at = self._polled_at = -math.inf
        self._due = math.inf
        self._wake: threading.Event | None = None  # identifies the current thread: gevent's threads survive a fork
        _fork.tracked.add(self)

    def next(self, failed: SplitResult | None) -> SplitResult:
        """Returns the URL after one that has failed, or else the preferred one."""
        urls, last = self.urls, failed or self._preferred
        return urls[(urls.index(last) + bool(failed)) % len(urls)] if last in urls else urls[0]

    def prefer(self, url: SplitResult) -> None:
        self._preferred = url

    def on_response(self) -> None:
        if self._wake or self._closed or _fork.is_uwsgi_master() or not _fork.has_threads():
            return
        wake = self._wake = threading.Event()
        self._due = time.monotonic() + jitter.uniform(*POLL_DELAY)
        reference = weakref.ref(self)
        with suppress(RuntimeError):  # the interpreter is exiting, or has no more threads
            _fork.start_thread("registry-members", lambda: _poll_while_in_use(reference, wake))

    def on_failure(self) -> None:
        if (wake := self._wake) and (self._direct or not self._newest):
            soon = max(time.monotonic() + jitter.uniform(*POLL_DELAY), self._polled_at + POLL_DELAY[1])
            if self._due > time.monotonic() + POLL_DELAY[1]:
                self._due = soon
                wake.set()

    def close(self) -> None:
        wake, self._wake, self._closed = self._wake, None, True
        if wake:
            wake.set()

    def _poll_if_due(self) -> float:
        """Returns the time until the next poll."""
        if time.monotonic() >= self._due:
            self._polled_at, self._due = time.monotonic(), time.monotonic() + jitter.uniform(*POLL_INTERVAL)
            # The configured URLs that are out of use come last, in case the cluster has returned to them.
            for url in dict.fromkeys([self.next(None), *self.urls, *self._configured]):
                if (listed := self._request(url)) and not self._is_outdated(listed):
                    self._newest, self._newest_at = listed, time.monotonic()
                    if url not in self.urls:
                        self.urls = [*self.urls, url]
                    self._apply(listed)
                    break
        return self._due - time.monotonic()

    def _request(self, url: SplitResult) -> MemberList | None:
        try:
            return None if self._closed else self._fetch(url)
        except RegistryError as error:
            log.debug("Failed to list the members: %s", error)
            return None

    def _is_outdated(self, listed: MemberList) -> bool:
        """A removed or partitioned node keeps reporting its last list."""
        newest, recent = self._newest, time.monotonic() - self._newest_at < ACCEPT_OLDER_AFTER
        return bool(newest and recent and listed.cluster == newest.cluster and listed.log_index < newest.log_index)

    def _apply(self, listed: MemberList) -> None:
        def responds(url: SplitResult) -> bool:
            found = self._request(url)
            return bool(found and found.cluster == listed.cluster and listed.members.get(url) in (None, found.node_id))

        if listed.members.keys() == set(self.urls):
            self._direct = True
            return
        addresses = {url: _resolve(url) for url in {*self._configured, *listed.members}}
        advertised = {each for url in listed.members for each in addresses[url]}
        self._direct = self._direct or any(addresses[url] & advertised for url in self._configured)
        if not self._direct:
            self._due = time.monotonic() + jitter.uniform(*INDIRECT_POLL_INTERVAL)
            return
        if not listed.members:
            return
        # A timeout at the address of a former member would use up the time in which a lease must be renewed.
        usable = [url for url in self._configured if addresses[url] & advertised or responds(url)]
        reached = {each for url in usable for each in addresses[url]}
        # A member may advertise an address that leads elsewhere from here, or nowhere.
        others = [url for url in listed.members if not addresses[url] & reached and self._allowed(url)]
        usable += [url for url in others if url in self.urls or responds(url)]
        if usable and set(usable) != set(self.urls):
            self.urls = jitter.sample(usable, len(usable))
            log.info("Updated the node addresses to %s", ", ".join(sorted(url.geturl() for url in usable)))

    def _after_fork(self) -> None:
        self._wake = None


def _poll_while_in_use(reference: weakref.ref[Members], wake: threading.Event) -> None:
    """Holds no strong reference while it waits, so that a client that was never closed can be collected."""
    _fork.check()
    while (members := reference()) and members._wake is wake:
        wake.clear()
        delay = members._poll_if_due()
        del members
        wake.wait(delay)
        _fork.check()


def _resolve(url: SplitResult) -> set[tuple[str, int]]:
    """Returns the host of a URL and its IP addresses, each with the port."""
    host, port = address(url)
    with suppress(OSError, ValueError), _fork.delay_forks():
        found = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
        return {(host, port), *((str(each[4][0]), port) for each in found)}
    return {(host, port)}
