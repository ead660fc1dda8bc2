"""The attempts of one call, which `View.call` and the adapters for HTTP clients share."""

from __future__ import annotations

import sys
import time
from collections.abc import MutableMapping
from urllib.parse import urlsplit

from ._balancer import Balancer, Choice
from ._outcomes import Outcome, causes, had_stream, is_unsent, judge_error, judge_result

MAX_ATTEMPTS = 3


class Call:
    """Reports the outcome of each attempt, and chooses the instance for the next one. Not thread-safe."""

    def __init__(self, balancer: Balancer, choice: Choice) -> None:
        self.choice = choice
        self._balancer = balancer
        self._tried: list[str] = []
        self._outer = sys.exc_info()[1]
        self._started = time.monotonic()

    def url(self, scheme: str, path: str) -> str:
        """Returns the URL of a path on the chosen instance. It has https if the request or the instance has."""
        base = urlsplit(self.choice.instance.uri)
        return f"{'https' if base.scheme == 'https' else scheme}://{base.netloc}{base.path.rstrip('/')}{path}"

    def relocate(self, status: int, headers: MutableMapping[str, str], scheme: str, netloc: str) -> None:
        """Points a redirect to the instance at the service. HTTP clients drop the credentials if the host changes."""
        location, base = headers.get("location", ""), self.url(scheme, "/")
        if 300 <= status < 400 and location.startswith(base):
            headers["location"] = f"{scheme}://{netloc}/{location.removeprefix(base)}"

    def returned(self, result: object) -> None:
        self._report(judge_result(result))

    def raised(self, error: BaseException) -> None:
        self._report(judge_error(causes(error, self._outer), time.monotonic() - self._started))

    def had_stream(self, error: BaseException) -> bool:
        return any(map(had_stream, causes(error, self._outer)))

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
