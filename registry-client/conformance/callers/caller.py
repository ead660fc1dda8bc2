"""Sends calls with Python's HTTP clients. ../adapters.py describes the commands."""

import asyncio
import functools
import json
import ssl
import sys
import threading
from collections.abc import AsyncIterator, Coroutine, Iterator
from importlib import import_module
from types import SimpleNamespace
from typing import Any, cast

from service_registry import Client, View


class Request(SimpleNamespace):
    @property
    def method(self) -> str:
        return "POST" if self.size else "GET"

    def content(self) -> Any:
        return iter([bytes(self.size)]) if self.upload else bytes(self.size) or None

    def async_content(self) -> Any:
        async def chunks() -> AsyncIterator[bytes]:
            yield bytes(self.size)

        return chunks() if self.upload else self.content()

    def consume(self, chunks: Iterator[bytes]) -> bytes:
        return b"" if self.read == "none" else next(chunks)[:1] if self.read == "first" else b"".join(chunks)


def reply(status: int, body: bytes) -> SimpleNamespace:
    return SimpleNamespace(status=status, body=body.decode())


class Requests:
    def __init__(self, package: Any, view: View | None) -> None:
        self.http = package.Session()
        if view:
            self.http.mount(f"http://{view.service}/", import_module("service_registry.requests").Adapter(view))

    def send(self, url: str, r: Request) -> SimpleNamespace:
        options = {"headers": r.headers, "timeout": r.timeout, "allow_redirects": r.follow, "stream": r.read != "all"}
        with self.http.request(r.method, url, data=r.content(), **options) as response:
            result = reply(response.status_code, r.consume(response.iter_content(100)))
        result.same_cookie_domain = set(response.cookies.list_domains()) <= set(self.http.cookies.list_domains())
        return result

    def close(self) -> None:
        self.http.close()


class Httpx:
    def __init__(self, package: Any, view: View | None) -> None:
        transport = view and import_module(f"service_registry.{package.__name__}").Transport(view)
        self.http = package.Client(transport=transport)

    def send(self, url: str, r: Request) -> SimpleNamespace:
        options = {"headers": r.headers, "timeout": r.timeout, "follow_redirects": r.follow}
        with self.http.stream(r.method, url, content=r.content(), **options) as response:
            return reply(response.status_code, r.consume(response.iter_bytes()))

    def close(self) -> None:
        self.http.close()


class AsyncHttpx:
    def __init__(self, package: Any, view: View | None) -> None:
        transport = view and import_module(f"service_registry.{package.__name__}").AsyncTransport(view)
        self.http = package.AsyncClient(transport=transport)

    async def send(self, url: str, r: Request) -> SimpleNamespace:
        options = {"headers": r.headers, "timeout": r.timeout, "follow_redirects": r.follow}
        async with self.http.stream(r.method, url, content=r.async_content(), **options) as response:
            if r.read == "first":
                return reply(response.status_code, (await response.aiter_bytes().__anext__())[:1])
            return reply(response.status_code, b"" if r.read == "none" else await response.aread())

    def close(self) -> None:
        run(self.http.aclose())


class Aiohttp:
    def __init__(self, package: Any, view: None) -> None:
        async def create() -> Any:
            return package.ClientSession(cookie_jar=package.CookieJar(unsafe=True))  # accepts IP addresses

        self.package, self.http = package, run(create())

    async def send(self, url: str, r: Request) -> SimpleNamespace:
        options = {"headers": r.headers, "timeout": self.package.ClientTimeout(r.timeout), "allow_redirects": r.follow}
        async with self.http.request(r.method, url, data=r.async_content(), **options) as response:
            return reply(response.status, await response.read())

    def close(self) -> None:
        run(self.http.close())


class Httplib2:
    def __init__(self, package: Any, view: None) -> None:
        self.package = package

    def send(self, url: str, r: Request) -> SimpleNamespace:
        http = self.package.Http(timeout=r.timeout)
        http.follow_redirects = http.follow_all_redirects = r.follow
        response, body = http.request(url, r.method, r.content(), r.headers)
        return reply(response.status, body)

    def close(self) -> None:
        """Has nothing to close, because each call has its own client."""


CLIENTS: dict[str, Any] = {"requests": Requests, "aiohttp": Aiohttp, "httplib2": Httplib2, "async": AsyncHttpx}


class Session:
    def connect(self, urls: list[str], addresses: list[str], service: str, adapter: str, direct: str) -> None:
        package, _, style = adapter.partition("-")
        self.client, self.base = Client(urls), direct or f"http://{service}"
        if view := None if direct else self.client.view(service):
            view.wait(60)
        self.calls_through = view if style == "call" else None
        create = CLIENTS.get(style) or CLIENTS.get(package, Httpx)
        self.http = create(import_module(package), None if style == "call" else view)

    def send(self, path: str, **options: Any) -> dict[str, Any]:
        request, view = Request(**options), self.calls_through
        try:
            if view:
                call: Any = view.acall if isinstance(self.http, Aiohttp) else view.call
                result = call(lambda it: self.http.send(it.uri + path, request))
            else:
                result = self.http.send(self.base + path, request)
            if asyncio.iscoroutine(result):
                result = run(asyncio.wait_for(result, request.cancel or None))
            return vars(result)
        except Exception as error:
            return {"error": type(error).__name__}

    def close(self) -> None:
        self.http.close()
        self.client.close()


def run(coroutine: Coroutine[Any, Any, Any]) -> Any:
    return asyncio.run_coroutine_threadsafe(coroutine, loop).result()


def execute(session: Session, command: dict[str, Any]) -> None:
    try:
        response = {"result": getattr(session, command["name"])(**command["args"])}
    except Exception as error:
        response = {"error": repr(error)}
    with output:
        print(json.dumps({"number": command["number"], **response}), flush=True)


# Loading the CAs for each client is slow.
ssl.create_default_context = cast(Any, functools.cache(ssl.create_default_context))
loop, output = asyncio.new_event_loop(), threading.Lock()
threading.Thread(target=loop.run_forever, daemon=True).start()
sessions: dict[str, Session] = {}
for line in map(json.loads, sys.stdin):
    threading.Thread(target=execute, args=(sessions.setdefault(line["session"], Session()), line), daemon=True).start()
