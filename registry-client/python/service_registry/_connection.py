"""Connections to a host name that may have several addresses, of which any may hang."""

import random
import socket
import time
from collections.abc import Callable
from http.client import HTTPConnection, HTTPSConnection
from typing import Any

jitter = random.SystemRandom()  # differs between processes, even if the application sets a seed


class AddressOrder:
    """The order in which the addresses of one URL are tried: that of the system, with the latest failure last.

    It has no lock, which a fork could inherit. A race at worst repeats an attempt at a failed address.
    """

    def __init__(self) -> None:
        self._failed_at: dict[str, float] = {}

    def avoid(self, address: str) -> None:
        self._failed_at[address] = time.monotonic()

    def resolve(self, host: str, port: int) -> list[Any]:
        """Returns the sorted results of getaddrinfo, and forgets the addresses that the host no longer has."""
        found: list[Any] = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
        self._failed_at = failed_at = {each[4][0]: self._failed_at.get(each[4][0], 0) for each in found}
        return sorted(found, key=lambda each: failed_at[each[4][0]])


class NodeConnection(HTTPConnection):
    """Connects to the first address that accepts."""

    address = ""

    def open(self, order: AddressOrder, on_address: Callable[[str], None]) -> None:
        """Connects, and reports the address before the TLS handshake, which may hang."""
        self._order, self._on_address = order, on_address
        try:
            self.connect()
        except BaseException:
            self.close()
            raise

    def connect(self) -> None:
        failure = OSError(f"{self.host} has no address")
        for family, kind, protocol, _, target in self._order.resolve(self.host, self.port):
            try:
                self.sock = socket.socket(family, kind, protocol)
                self.sock.settimeout(self.timeout)
                self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self.sock.connect(target)
            except OSError as error:
                self.close()
                self._order.avoid(target[0])
                failure = error
            else:
                self.address = target[0]
                self._on_address(self.address)
                return
        raise failure


class TlsNodeConnection(HTTPSConnection, NodeConnection):
    """HTTPSConnection wraps the socket of its next base class, and verifies the host name, not the address."""
