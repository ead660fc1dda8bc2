"""The context manager protocols and listener calls that clients, registrations and views share."""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import Any, Self

from . import _crash
from ._log import log


class Resource(ABC):
    @abstractmethod
    def close(self) -> None: ...

    async def aclose(self) -> None:
        """Like `close`, without blocking the event loop."""
        self._note_crash(_crash.of_closing_caller())
        await asyncio.to_thread(self.close)

    def _note_crash(self, reason: str) -> None:
        """Unless the reason is empty, makes `close` report a crash. Only registrations have one to report."""
        return

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exc_info: Any) -> None:
        self._note_crash(_crash.of_exception(exc_info[1]))
        self.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exc_info: Any) -> None:
        self._note_crash(_crash.of_exception(exc_info[1]))
        await self.aclose()


def notify[R: Resource](listener: Callable[[R], object] | None, source: R) -> None:
    try:
        if listener:
            listener(source)
    except Exception:
        log.exception("An on_change listener failed")
