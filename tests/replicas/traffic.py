"""Requests without retries, as a script or a simple HTTP client sends them, and lookups of the libraries."""

import contextlib
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from clients import Client, Library
from deployment import Deployment
from fleet import STOCK
from harness import Json, equal

REGISTRATION = {"Name": "script", "ID": "script", "Address": "script.test", "Port": 1}
# The method, the path, the body, and whether the client keeps its connection.
REQUESTS: list[tuple[str, str, Json | None, bool]] = [
    ("GET", "/v1/health/service/stock", None, False),
    ("GET", STOCK, None, True),
    ("GET", "/eureka/apps/STOCK", None, True),
    ("PUT", "/v1/agent/service/register", REGISTRATION, True),
]
PAUSE_SECONDS = 0.1
LIBRARY_PAUSE_SECONDS = 0.3


@contextlib.contextmanager
def without_failed_requests(deployment: Deployment, clients: list[Client]) -> Iterator[None]:
    """Sends each kind of request continuously. Fails if one of them fails, or if a client reports a failure."""
    done, failures = threading.Event(), list[str]()
    started = threading.Barrier(len(REQUESTS) + 1)

    def repeat(method: str, path: str, body: Json | None, keep_alive: bool) -> None:
        with contextlib.closing(deployment.connect_to_balancer()) as connection:
            deployment.request(connection, method, path, body)
            started.wait()
            while not done.wait(PAUSE_SECONDS):
                status, text = deployment.request(connection, method, path, body)
                if status != 200:
                    failures.append(f"{method} {path}: {status} {text[:200]}")
                if not keep_alive:
                    connection.close()

    def look_up(library: Library) -> None:
        while not done.wait(LIBRARY_PAUSE_SECONDS):
            library.look_up()

    libraries = [each for each in clients if isinstance(each, Library)]
    before = {each: each.failures() for each in clients}
    with ThreadPoolExecutor(len(REQUESTS) + len(libraries)) as pool:
        senders = [pool.submit(repeat, *request) for request in REQUESTS]
        senders += [pool.submit(look_up, each) for each in libraries]
        started.wait()
        try:
            yield
        finally:
            done.set()
    for sender in senders:
        sender.result()
    equal(failures + [f"{each.name} reports a failure" for each in clients if each.failures() != before[each]], [])
