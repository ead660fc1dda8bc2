"""Drives the Python library. ../sessions.py describes the commands."""

import asyncio
import json
import os
import socket
import sys
import threading
import time
from collections import Counter, defaultdict
from typing import Any
from urllib.request import urlopen

import anyio
import httpx
import requests
from service_registry import Client, Instance, InstanceSpec
from service_registry.httpx import AsyncTransport
from service_registry.requests import Adapter


def content(body: str, stream: bool) -> Any:
    return iter([body.encode()]) if stream else body.encode() or None


class Session:
    def connect(self, addresses: list[str], **options: Any) -> None:
        self.client = Client(**options)

    def register(self, **spec: Any) -> None:
        self.registration = self.client.register(InstanceSpec(**spec))

    def update(self, **changes: Any) -> None:
        self.registration.update(**changes)
        self.registration.wait()

    def state(self) -> list[str]:
        return [self.registration.state, self.registration.lease_id]

    def watch(self, **query: Any) -> None:
        self.view = self.client.view(**query)

    def instances(self) -> list[str]:
        return [each.id for each in self.view.instances]

    def tags(self) -> dict[str, str]:
        return {each.id: " ".join(each.tags) for each in self.view.instances}

    def stale(self) -> bool:
        return self.view.stale

    def lookup(self, **query: Any) -> list[str]:
        return [each.id for each in asyncio.run(self.client.alookup(**query))]

    def choose(self, count: int, failing: str = "", hanging: str = "") -> Counter[str]:
        counts: Counter[str] = Counter()
        for _ in range(count):
            choice = self.view.choose()
            counts[choice.instance.id] += 1
            if choice.instance.id in failing.split():
                choice.failed()
            elif choice.instance.id != hanging:
                choice.succeeded()
        return counts

    def call(self, body: str = "", stream: bool = False, header: str = "", timeout: float = 0) -> str:
        method, headers = "POST" if body else "GET", {"note": header} if header else {}
        if timeout:
            return asyncio.run(self._call_with_httpx(method, body, headers, timeout))
        with requests.Session() as http:
            http.mount("http://orders/", Adapter(self.view))
            response = http.request(method, "http://orders/", data=content(body, stream), headers=headers, timeout=30)
        response.raise_for_status()
        return str(response.text)

    async def _call_with_httpx(self, method: str, body: str, headers: dict[str, str], timeout: float) -> str:
        await anyio.sleep(0)  # imports what HTTPX would otherwise import within the deadline
        base = httpx.AsyncHTTPTransport(verify=False)  # loading the CAs is slow
        async with httpx.AsyncClient(transport=AsyncTransport(self.view, base), timeout=None) as http:
            request = http.request(method, "http://orders/", content=body, headers=headers)
            response = await asyncio.wait_for(request, timeout)
        response.raise_for_status()
        return str(response.text)

    def call_function(self, body: str = "", stream: bool = False, once: bool = False, throw: bool = False) -> str:
        def send(instance: Instance) -> Any:
            if throw:
                raise RuntimeError("unknown")
            return urlopen(f"{instance.uri}/", data, 30)

        data = content(body, stream)
        with self.view.call(send, repeat=not once) as response:
            return str(response.read().decode())

    def measure(self, count: int) -> float:
        start = time.perf_counter_ns()
        for _ in range(count):
            self.view.choose().succeeded()
        return (time.perf_counter_ns() - start) / count

    def fork(self, delay: float, expected: list[str]) -> int:
        """Returns 0 if a child that first uses the view after the delay finds these instances."""
        if child := os.fork():
            return os.waitpid(child, 0)[1]
        try:
            time.sleep(delay)
            with self.client:
                found = self.instances()
            os._exit(found != expected)
        finally:
            os._exit(2)

    def crash(self, reason: str) -> None:
        self.registration.close_as_crashed(reason)

    def close(self) -> None:
        self.client.close()


def execute(session: Session, command: dict[str, Any]) -> None:
    try:
        reply = {"result": getattr(session, command["name"])(**command["args"])}
    except Exception as error:
        reply = {"error": str(error)}
    with output:
        print(json.dumps({"number": command["number"], **reply}), flush=True)


def resolve(host: Any, *args: Any, **options: Any) -> list[Any]:
    hosts = ["127.0.0.2", "127.0.0.3"] if host == "balancers.test" else [host]
    return [found for each in hosts for found in system_resolve(each, *args, **options)]


system_resolve, socket.getaddrinfo = socket.getaddrinfo, resolve
output = threading.Lock()
sessions: defaultdict[str, Session] = defaultdict(Session)
for command in map(json.loads, sys.stdin):
    threading.Thread(target=execute, args=(sessions[command["session"]], command), daemon=True).start()
