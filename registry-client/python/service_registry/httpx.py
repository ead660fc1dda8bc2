"""Lets an HTTPX client call a service by its name, as in http://payments/price."""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator
from typing import Any

import httpx

from . import RegistryError, View
from ._call import Call


class Transport(httpx.BaseTransport):
    """Sends the requests for the view's service to a chosen instance, and others unchanged. Thread-safe.

    `base` makes the connections, so it takes the options for TLS, limits, HTTP/2 and proxies. If no connection was made
    and the body is unread, up to two other instances are tried. If there is no instance, it raises
    `httpx.ConnectError`, whose cause is the RegistryError.
    """

    def __init__(self, view: View, base: httpx.BaseTransport | None = None) -> None:
        self._view, self._base = view, base or httpx.HTTPTransport()

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        if request.url.host != self._view.service.lower():
            return self._base.handle_request(request)
        try:
            exchange = _Exchange(self._view._begin(), request)
        except RegistryError as error:
            raise httpx.ConnectError(str(error), request=request) from error
        while True:
            try:
                return exchange.responded(self._base.handle_request(exchange.attempt()))
            except BaseException as error:
                if not exchange.fail_over(error):
                    raise

    def close(self) -> None:
        self._base.close()


class AsyncTransport(httpx.AsyncBaseTransport):
    """Like `Transport`, for an `AsyncClient` with asyncio."""

    def __init__(self, view: View, base: httpx.AsyncBaseTransport | None = None) -> None:
        self._view, self._base = view, base or httpx.AsyncHTTPTransport()

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        if request.url.host != self._view.service.lower():
            return await self._base.handle_async_request(request)
        try:
            exchange = _Exchange(await self._view._abegin(), request)
        except RegistryError as error:
            raise httpx.ConnectError(str(error), request=request) from error
        while True:
            try:
                return exchange.responded(await self._base.handle_async_request(exchange.attempt()))
            except BaseException as error:
                if not exchange.fail_over(error):
                    raise

    async def aclose(self) -> None:
        await self._base.aclose()


class _Exchange:
    """The part of a call that is the same for both transports."""

    def __init__(self, call: Call, request: httpx.Request) -> None:
        self._call, self._request = call, request
        self._upload = _Body(request.stream)

    def attempt(self) -> httpx.Request:
        request, headers = self._request, self._request.headers.copy()
        url = httpx.URL(self._call.url(request.url.scheme, request.url.raw_path.decode()))
        if headers.get("host") == request.url.netloc.decode():
            headers["host"] = url.netloc.decode()
        return httpx.Request(request.method, url, headers=headers, stream=self._upload, extensions=request.extensions)

    def responded(self, response: httpx.Response) -> httpx.Response:
        url = self._request.url
        self._call.relocate(response.status_code, response.headers, url.scheme, url.netloc.decode())
        # An instance may also hang after the headers. A body without a length may be endless, so that proves nothing.
        if "content-length" in response.headers and not response.is_closed:
            response.stream = _Download(self._call, response)
        else:
            self._call.returned(response)
        return response

    def fail_over(self, error: BaseException) -> bool:
        if not self._upload.failed:
            self._call.raised(error)
        return not self._upload.started and self._call.fail_over(error)


class _Body(httpx.SyncByteStream, httpx.AsyncByteStream):
    """Records whether a stream has been read, and whether that has failed."""

    def __init__(self, source: Any) -> None:
        self.started = False
        self.failed: BaseException | None = None
        self._source = source

    def __iter__(self) -> Iterator[bytes]:
        self.started = True
        try:
            yield from self._source
        except GeneratorExit:  # the reader has stopped
            raise
        except BaseException as error:
            self.failed = error
            raise

    async def __aiter__(self) -> AsyncIterator[bytes]:
        self.started = True
        try:
            async for chunk in self._source:
                yield chunk
        except GeneratorExit:
            raise
        except BaseException as error:
            self.failed = error
            raise


class _Download(_Body):
    """The body of a response. Reports the outcome of the call when it is closed, which HTTPX also does at its end."""

    def __init__(self, call: Call, response: httpx.Response) -> None:
        super().__init__(response.stream)
        self._call, self.status_code = call, response.status_code

    def close(self) -> None:
        self._report()
        self._source.close()

    async def aclose(self) -> None:
        self._report()
        await self._source.aclose()

    def _report(self) -> None:
        if self.failed:
            self._call.raised(self.failed)
        else:
            self._call.returned(self)
