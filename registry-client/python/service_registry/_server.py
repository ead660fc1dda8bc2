"""The registration of a server with several workers, which a supervising process owns."""

import math
import time

from ._client import Client
from ._model import InstanceSpec
from ._registration import Registration

POLL_INTERVAL = 0.05
MAX_RELOAD_TIME = 2  # calls wait in the backlog of the socket meanwhile; a longer reload makes the instance DOWN
MAX_SHUTDOWN_TIME = 30  # for open requests, after the drain


class ServerRegistration:
    """Registers whenever the workers have started, at first and after each reload. Not thread-safe."""

    def __init__(self, client: Client, spec: InstanceSpec) -> None:
        self._client, self._spec = client, spec
        self._registration: Registration | None = None
        self._key = ("", "")  # of the registration
        self._starting = True
        self._down_at = math.inf

    def reload(self, client: Client, spec: InstanceSpec) -> None:
        """Records that the server is replacing its workers, and from now on has this configuration."""
        self._client, self._spec, self._starting = client, spec, True
        self._down_at = min(self._down_at, time.monotonic() + MAX_RELOAD_TIME)
        if self._registration and self._registration.spec.uri != spec.uri:
            self._registration._change({"status": "DRAINING"})

    def poll(self, started: bool) -> None:
        """`started` is true if a worker has finished its start-up since the last reload."""
        if self._starting and started:
            self._register()
        elif self._registration and self._registration.spec.status == "UP" and time.monotonic() >= self._down_at:
            self._registration._change({"status": "DOWN"})

    def drain(self) -> None:
        if self._registration:
            self._registration.drain()

    def close(self, crash: str = "") -> None:
        """`crash` is the reason if the server has failed."""
        if self._registration:
            self._registration._note_crash(crash)
            self._registration.close()

    def _register(self) -> None:
        previous, key = self._registration, (self._client._path(self._spec.service), self._spec.id)
        if previous and key == self._key:
            previous._abandon()  # the new registration replaces it in one step, so the instance stays listed
        self._registration, self._key = self._client.register(self._spec), key
        self._starting, self._down_at = False, math.inf
        if previous:
            previous.close()
