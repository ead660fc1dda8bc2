"""The context manager protocols and listener calls that clients, registrations and views share."""

from __future__ import annotations

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import TypeVar

from ._log import log

R = TypeVar("R", bound="Resource")


class Resource(ABC):
    @abstractmethod
    def close(self) -> None: ...

    async def aclose(self) -> None:
        """Like `close`, without blocking the event loop."""
        await asyncio.to_thread(self.close)

    def __enter__(self: R) -> R:
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    async def __aenter__(self: R) -> R:
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.aclose()


def notify(listener: Callable[[R], object] | None, source: R) -> None:
    try:
        if listener:
            listener(source)
    except Exception:
        log.exception("An on_change listener failed")
