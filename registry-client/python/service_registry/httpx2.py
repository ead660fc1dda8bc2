"""Lets an httpx2 client call a service by its name, as in http://payments/price."""

import httpx2

from . import View
from ._httpx import Sender

_sender = Sender(httpx2)


class Transport(httpx2.BaseTransport):
    """Sends the requests for the view's service to a chosen instance, and others unchanged. Thread-safe.

    `base` makes the connections, so it takes the options for TLS, limits, HTTP/2 and proxies. If no connection was made
    and the body is unread, up to two other instances are tried. If there is no instance, it raises
    `httpx2.ConnectError`, whose cause is the RegistryError.
    """

    def __init__(self, view: View, base: httpx2.BaseTransport | None = None) -> None:
        self._view, self._base = view, base or httpx2.HTTPTransport(limits=_sender.limits)

    def handle_request(self, request: httpx2.Request) -> httpx2.Response:
        response: httpx2.Response = _sender.send(self._view, self._base, request)
        return response

    def close(self) -> None:
        self._base.close()


class AsyncTransport(httpx2.AsyncBaseTransport):
    """Like `Transport`, for an `AsyncClient` with asyncio."""

    def __init__(self, view: View, base: httpx2.AsyncBaseTransport | None = None) -> None:
        self._view, self._base = view, base or httpx2.AsyncHTTPTransport(limits=_sender.limits)

    async def handle_async_request(self, request: httpx2.Request) -> httpx2.Response:
        response: httpx2.Response = await _sender.asend(self._view, self._base, request)
        return response

    async def aclose(self) -> None:
        await self._base.aclose()
