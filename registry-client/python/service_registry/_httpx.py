"""The implementation of the transports for HTTPX and its fork httpx2. Imports neither: only one may be installed."""

from collections.abc import AsyncIterator, Iterator
from typing import Any

from . import RegistryError, View
from ._call import Call, Download

MAX_CONNECTIONS = 100  # the default. With the default of 20 idle ones, a larger service would reuse no connection.


class Sender:
    """Sends requests with the classes of one of the two packages. Thread-safe."""

    def __init__(self, package: Any) -> None:
        self.package = package
        self.limits = package.Limits(max_connections=MAX_CONNECTIONS, max_keepalive_connections=MAX_CONNECTIONS)
        # Each package accepts only the subclasses of its own streams.
        streams = package.SyncByteStream, package.AsyncByteStream
        self.request_body = type("RequestBody", (_RequestBody, *streams), {})
        self.response_body = type("ResponseBody", (_ResponseBody, *streams), {})

    def send(self, view: View, base: Any, request: Any) -> Any:
        if request.url.host != view._host:
            return base.handle_request(request)
        try:
            exchange = _Exchange(self, view._begin(), request)
        except RegistryError as error:
            raise self.package.ConnectError(str(error), request=request) from error
        while True:
            try:
                return exchange.responded(base.handle_request(exchange.attempt()))
            except BaseException as error:
                if not exchange.fail_over(error):
                    raise

    async def asend(self, view: View, base: Any, request: Any) -> Any:
        if request.url.host != view._host:
            return await base.handle_async_request(request)
        try:
            exchange = _Exchange(self, await view._abegin(), request)
        except RegistryError as error:
            raise self.package.ConnectError(str(error), request=request) from error
        while True:
            try:
                return exchange.responded(await base.handle_async_request(exchange.attempt()))
            except BaseException as error:
                if not exchange.fail_over(error):
                    raise


class _Exchange:
    """The part of a call that is the same for both transports."""

    def __init__(self, sender: Sender, call: Call, request: Any) -> None:
        self._sender, self._call, self._request = sender, call, request
        self._upload = sender.request_body(request.stream)

    def attempt(self) -> Any:
        httpx, request, headers = self._sender.package, self._request, self._request.headers.copy()
        url = httpx.URL(self._call.url(request.url.scheme, request.url.raw_path.decode()))
        if headers.get("host") == request.url.netloc.decode():
            headers["host"] = url.netloc.decode()
        return httpx.Request(request.method, url, headers=headers, stream=self._upload, extensions=request.extensions)

    def responded(self, response: Any) -> Any:
        url = self._request.url
        self._call.relocate(response.status_code, response.headers, url.scheme, url.netloc.decode())
        if not response.is_closed:
            response.stream = self._sender.response_body(response.stream, Download(self._call, response))
        else:
            self._call.returned(response)
        return response

    def fail_over(self, error: BaseException) -> bool:
        if not self._upload.failed:
            self._call.raised(error)
        return not self._upload.started and self._call.fail_over(error)


class _RequestBody:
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


class _ResponseBody:
    def __init__(self, source: Any, download: Download) -> None:
        self._source, self._download = source, download

    def __iter__(self) -> Iterator[bytes]:
        return self._download.observe(self._source)

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self._download.aobserve(self._source)

    def close(self) -> None:
        self._download.abandoned()
        self._source.close()

    async def aclose(self) -> None:
        self._download.abandoned()
        await self._source.aclose()
