"""The attempts of one call, which `View.call` and the adapters for HTTP clients share."""

import asyncio
import socket
import sys
import time
from collections.abc import AsyncIterable, AsyncIterator, Iterable, Iterator, MutableMapping
from typing import Any
from urllib.parse import urlsplit

from ._balancer import Balancer, Choice
from ._outcomes import Outcome, causes, had_stream, is_one_known_request, is_unsent, judge_error, judge_result
from ._redirect import address, relocate

MAX_ATTEMPTS = 3
CONFIRM_TIMEOUT = 1


class Call:
    """Reports the outcome of each attempt, and chooses the instance for the next one. Not thread-safe."""

    def __init__(self, balancer: Balancer, choice: Choice) -> None:
        self.choice = choice
        self._balancer = balancer
        self._tried: list[str] = []
        self._outer = sys.exception()
        self._started = time.monotonic()

    def url(self, scheme: str, path: str) -> str:
        """Returns the URL of a path on the chosen instance. It has https if the request or the instance has."""
        base = urlsplit(self.choice.instance.uri)
        return f"{'https' if base.scheme == 'https' else scheme}://{base.netloc}{base.path.rstrip('/')}{path}"

    def relocate(self, status: int, headers: MutableMapping[str, str], scheme: str, netloc: str) -> None:
        """Points a redirect to the instance at the service. HTTP clients drop the credentials if the host changes."""
        if 300 <= status < 400 and (location := headers.get("location")):
            if (changed := relocate(location, self.url(scheme, ""), scheme, netloc)) != location:
                headers["location"] = changed

    def returned(self, result: object) -> None:
        self._report(judge_result(result))

    def raised(self, error: BaseException) -> None:
        self._report(judge_error(causes(error, self._outer), time.monotonic() - self._started))

    def had_stream(self, error: BaseException) -> bool:
        return any(map(had_stream, causes(error, self._outer)))

    def failed_elsewhere(self, error: BaseException) -> bool:
        """Returns true if a test connection shows that a connect failure does not concern the instance."""
        try:
            return self._is_ambiguous(error) and self._accepts_connections()
        except BaseException:  # a short deadline must not keep a silent host from being ejected
            self.raised(error)
            raise

    async def afailed_elsewhere(self, error: BaseException) -> bool:
        try:
            return self._is_ambiguous(error) and await asyncio.to_thread(self._accepts_connections)
        except BaseException:
            self.raised(error)
            raise

    def _is_ambiguous(self, error: BaseException) -> bool:
        """Returns true for a connect failure that may concern another address, such as the target of a redirect."""
        chain = causes(error, self._outer)
        return isinstance(error, Exception) and is_unsent(chain) and not is_one_known_request(chain)

    def _accepts_connections(self) -> bool:
        """Makes a test connection to the chosen instance. May block for a second."""
        try:
            socket.create_connection(address(urlsplit(self.choice.instance.uri)), CONFIRM_TIMEOUT).close()
        except (OSError, ValueError):
            return False
        return True

    def fail_over(self, error: BaseException) -> bool:
        """Chooses another instance if the error shows that no connection was made. Returns true if it has."""
        self._tried.append(self.choice.instance.id)
        unsent = isinstance(error, Exception) and is_unsent(causes(error, self._outer))
        if unsent and len(self._tried) < MAX_ATTEMPTS and (other := self._balancer.choose(self._tried)):
            self.choice, self._started = other, time.monotonic()
            return True
        return False

    def _report(self, outcome: Outcome) -> None:
        if outcome == "success":
            self.choice.succeeded()
        elif outcome == "failure":
            self.choice.failed()
        elif outcome == "cancelled" and self._balancer.count_cancellation(self._started, time.monotonic()):
            self.choice.failed()


class Download:
    """Reports the outcome of a call once, from its body: an instance may hang after the headers. Not thread-safe."""

    def __init__(self, call: Call, response: Any) -> None:
        self._call: Call | None = call
        self._unbounded = "content-length" not in response.headers
        self._chunks = 0
        # An event stream may be silent from its start.
        events = response.headers.get("content-type", "").lower().startswith("text/event-stream")
        if events or response.status_code == 101 or judge_result(response) == "failure":
            self._call = None
            call.returned(response)

    def observe(self, chunks: Iterable[bytes]) -> Iterator[bytes]:
        try:
            for chunk in chunks:
                if self._unbounded:  # it may be endless, so its first bytes are a success
                    self.ended()
                yield chunk
                self._restart_clock()
        except GeneratorExit:  # the reader has stopped
            raise
        except BaseException as error:
            self.ended(error)
            raise
        self.ended()

    async def aobserve(self, chunks: AsyncIterable[bytes]) -> AsyncIterator[bytes]:
        try:
            async for chunk in chunks:
                if self._unbounded:  # it may be endless, so its first bytes are a success
                    self.ended()
                yield chunk
                self._restart_clock()
        except GeneratorExit:  # the reader has stopped
            raise
        except BaseException as error:
            self.ended(error)
            raise
        self.ended()

    def ended(self, error: BaseException | None = None) -> None:
        call, self._call = self._call, None
        if call and error:
            call.raised(error)
        elif call:
            call.choice.succeeded()

    def abandoned(self) -> None:
        """Reports a success, because the caller has stopped reading. Safe in a finalizer."""
        call, self._call = self._call, None
        if call:
            call._balancer.succeeded_later(call.choice.instance)

    __del__ = abandoned

    def _restart_clock(self) -> None:
        """Marks the start of a read, so that cancelling a download that makes progress is no failure."""
        self._chunks += 1
        if self._call and self._chunks > 1:  # the first chunk usually comes with the headers
            self._call._started = time.monotonic()
