"""Registers a uvicorn server.

ASGI lifespan events are unsuitable: uvicorn sends them before it listens, and after it has stopped listening.
"""

import asyncio
import socket

import uvicorn

from . import Client, InstanceSpec, Registration
from ._model import require
from ._server import MAX_SHUTDOWN_TIME
from ._transport import ProcessService


class Server(uvicorn.Server):
    """A server that registers once it listens, and drains before it stops.

    It then waits for open requests for 30 seconds, unless the configuration sets `timeout_graceful_shutdown`.
    """

    def __init__(self, config: uvicorn.Config, client: Client, spec: InstanceSpec) -> None:
        require(config.workers == 1, "workers", config.workers, "1; for more, use gunicorn with uvicorn workers")
        config.host = config.host.strip("[]")
        if getattr(config, "timeout_graceful_shutdown", None) is None:
            config.timeout_graceful_shutdown = MAX_SHUTDOWN_TIME
        super().__init__(config)
        self.registration: Registration | None = None
        self._client, self._spec = client, spec
        ProcessService.adopt(spec.service)

    async def main_loop(self) -> None:
        self.registration = self._client.register(self._spec)
        try:
            await super().main_loop()
            await asyncio.to_thread(self.registration.drain)
        except BaseException:  # such as a cancellation, after which uvicorn does not call shutdown()
            await self.registration.aclose()
            raise

    async def shutdown(self, sockets: list[socket.socket] | None = None) -> None:
        try:
            await super().shutdown(sockets)
        finally:
            if self.registration:
                await self.registration.aclose()
