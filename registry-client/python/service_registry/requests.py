"""Lets a session of requests call a service by its name, as in http://payments/price."""

from collections.abc import Iterator
from typing import Any
from urllib.parse import urlsplit

import requests
from requests.adapters import HTTPAdapter
from requests.cookies import extract_cookies_to_jar
from requests.utils import should_bypass_proxies

from . import RegistryError, View
from ._call import Download

MAX_POOLS = 100  # one for each instance; with the default of 10, a larger service would reuse no connection
CHUNK_BYTES = 1 << 16
READ_ONCE = "the body of the request can be read only once"


class Adapter(HTTPAdapter):
    """Sends the requests for the view's service to a chosen instance, and others unchanged. Thread-safe.

    Mount it with `session.mount("http://payments/", Adapter(view))`. The options are those of `HTTPAdapter`. If no
    connection was made and the body is unread, up to two other instances are tried. If there is no instance, it raises
    `requests.ConnectionError`, whose cause is the RegistryError.
    """

    def __init__(self, view: View, **options: Any) -> None:
        super().__init__(**{"pool_connections": MAX_POOLS, **options})
        self._view = view

    def send(
        self,
        request: requests.PreparedRequest,
        stream: bool = False,
        timeout: Any = None,
        verify: Any = True,
        cert: Any = None,
        proxies: Any = None,
    ) -> requests.Response:
        url = urlsplit(request.url or "")
        if url.hostname != self._view._host:
            return super().send(request, stream, timeout, verify, cert, proxies)
        if isinstance(request.body, _Upload):
            raise requests.exceptions.UnrewindableBodyError(READ_ONCE, request=request)
        try:
            call = self._view._begin()
        except RegistryError as error:
            raise requests.ConnectionError(error, request=request) from error
        upload = _Upload(request.body)
        while True:
            attempt = request.copy()
            if not (request.body is None or isinstance(request.body, (str, bytes, bytearray, memoryview))):
                attempt.body = upload
            attempt.url = call.url(url.scheme, request.path_url)
            # The session has selected the proxies for the name of the service, which no_proxy may not list.
            direct = proxies and should_bypass_proxies(attempt.url, proxies.get("no_proxy"))
            if direct or (proxies and attempt.url.startswith("https:")):
                attempt.headers.pop("Proxy-Authorization", None)  # the session adds it after a redirect
            try:
                response = super().send(attempt, stream, timeout, verify, cert, None if direct else proxies)
                if not stream:
                    _ = response.content  # an instance may also hang after the headers
            except BaseException as error:
                if not upload.failed:
                    call.raised(error)
                if upload.started or not call.fail_over(error):
                    if isinstance(error, requests.RequestException):
                        error.request = request
                    raise
            else:
                if stream:
                    _StreamedResponse.adopt(response, Download(call, response))
                else:
                    call.returned(response)
                # Redirects, cookies and authentication continue with the service.
                response.url, response.request = request.url, request
                response.cookies.clear()
                extract_cookies_to_jar(response.cookies, request, response.raw)
                call.relocate(response.status_code, response.headers, url.scheme, url.netloc)
                if upload.started and isinstance(request.body, Iterator) and not hasattr(request.body, "seek"):
                    request.body = upload  # they would otherwise send the exhausted iterator as an empty body
                return response


class _StreamedResponse(requests.Response):
    """Reports how its body ends. Every way to read a response, except `raw`, uses `iter_content`."""

    _download: Download | None = None  # a copy has none

    @classmethod
    def adopt(cls, response: Any, download: Download) -> None:
        if type(response) is requests.Response:
            vars(response)["_download"] = download
            response.__class__ = cls
        else:  # a subclass of the adapter has built it
            download.ended()

    def iter_content(self, chunk_size: int | None = 1, decode_unicode: bool = False) -> Iterator[Any]:
        chunks: Iterator[Any] = super().iter_content(chunk_size, decode_unicode)
        return self._download.observe(chunks) if self._download else chunks

    def close(self) -> None:
        if self._download:
            self._download.abandoned()
        super().close()


class _Upload:
    """A file or an iterable as a body. Records whether it has been read, and whether that has failed."""

    def __init__(self, source: Any) -> None:
        self.started = self.failed = False
        self._source = source

    def __getattr__(self, name: str) -> Any:
        if name in ("seek", "tell"):  # urllib3 rewinds the body for the retries of max_retries
            return getattr(self._source, name)
        raise AttributeError(name)

    def __iter__(self) -> Iterator[bytes]:
        try:
            if self.started and not isinstance(self._source, (list, tuple)) and not hasattr(self._source, "seek"):
                raise requests.exceptions.UnrewindableBodyError(READ_ONCE)
            self.started = True
            for chunk in self._read() if hasattr(self._source, "read") else self._source:
                if len(chunk):  # old versions of requests send an empty chunk as the end of the body
                    yield chunk.encode() if isinstance(chunk, str) else chunk
        except GeneratorExit:  # the reader has stopped
            raise
        except BaseException:
            self.failed = True
            raise

    def _read(self) -> Iterator[Any]:
        while chunk := self._source.read(CHUNK_BYTES):
            yield chunk
