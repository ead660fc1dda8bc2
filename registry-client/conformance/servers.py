"""Runs the servers of the guides under continuous calls: driver -> "orders" (under test) -> "payments" (this file)."""

import signal
import socket
import sys
import threading
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from cluster import Cluster, Namespace
from harness import PATIENCE, Process, cleanup, concurrently, equal, eventually, free_port, report, throughout
from sessions import CommandError, Driver

LANGUAGES = {"gunicorn": "python", "uvicorn": "python", "express": "node", "net-http": "go"}


class Payments(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        time.sleep(0.1)  # so that a call is in flight at almost any time
        self.wfile.write(f"HTTP/1.0 200 OK\r\ncontent-length: 2\r\n\r\n{self.path[1:3]}".encode())


class Deployment:
    def __init__(self, kind: str, space: Namespace, root: Path, payments: str) -> None:
        self.kind, self.space, self.root, self.payments = kind, space, root, payments
        self.variables = space.variables()
        self.instances: dict[int, Process] = {}
        self.responses: list[str] = []
        self.failures: list[tuple[float, str]] = []  # with the start time of the call
        self.stopped = threading.Event()
        cleanup.callback(self.stopped.set)
        self.caller = space.connect()
        self.caller("watch", service="orders")

    def starts(self) -> None:
        self.space.add("v1", service="payments", uri=f"{self.payments}/v1")
        self._start(alternative=False)
        self._start(alternative=True)
        threading.Thread(target=self._call, daemon=True).start()

    def all_workers_follow_a_change(self) -> None:
        self.space.add("v2", service="payments", uri=f"{self.payments}/v2")
        self.space.remove("v1", service="payments")
        eventually(lambda: self.responses[-30:], ["v2"] * 30)

    def rolling_deployment(self) -> None:
        for number, port in enumerate(list(self.instances)):
            self._start(alternative=number == 0)
            self._stop(port)

    def kill_of_an_instance(self) -> None:
        victim = self._start(alternative=True)
        self.await_calls(10)
        equal(self.failures, [])
        self.instances.pop(victim).kill()
        killed = time.monotonic()
        eventually(lambda: self.space.status(f"127.0.0.1:{victim}"), "LAPSED")
        self.failures = [failure for failure in self.failures if failure[0] > killed]

    def death_of_the_leader(self) -> None:
        throughout(20, lambda: self.failures, [])

    def a_minute_without_a_quorum(self) -> None:
        throughout(60, lambda: self.failures, [])

    def recovery(self) -> None:
        throughout(20, lambda: self.failures, [])
        equal([self.space.get(f"127.0.0.1:{port}")["lapses"] for port in self.instances], [0, 0])

    def await_calls(self, count: int) -> None:
        target = len(self.responses) + count
        eventually(lambda: len(self.responses) >= target or bool(self.failures))

    def _start(self, alternative: bool) -> int:
        """The alternative uses the library that was installed from Git, and gunicorn's --preload."""
        gunicorn = [sys.executable, "-m", "gunicorn", "--workers=3", "--max-requests=30", "orders:app"]
        command = {
            "gunicorn": gunicorn + ["--preload"] * alternative,
            "uvicorn": [sys.executable, "orders_asgi.py"],
            "express": ["node", "orders.mjs"],
            "net-http": ["./orders-from-git" if alternative else "./orders-from-directory"],
        }[self.kind]
        port, library = free_port(), self.root / ("from-git" if alternative else "from-wheel")
        variables = {"HOST": "127.0.0.1", "PORT": str(port), "PYTHONPATH": str(library), **self.variables}
        self.instances[port] = Process(f"{self.kind}-{port}", command, variables, cwd=self.root)
        eventually(lambda: f"127.0.0.1:{port}" in self.caller("instances"))
        socket.create_connection(("127.0.0.1", port)).close()
        return port

    def _stop(self, port: int) -> None:
        (process := self.instances.pop(port)).terminate()
        eventually(lambda: f"127.0.0.1:{port}" not in self.caller("instances"))
        socket.create_connection(("127.0.0.1", port)).close()  # it still listens while it drains
        assert process.wait(PATIENCE) in (0, -signal.SIGTERM)  # uvicorn raises the signal again
        equal(self.space.status(f"127.0.0.1:{port}"), "absent")

    def _call(self) -> None:
        while not self.stopped.wait(0.01):
            start = time.monotonic()
            try:
                self.responses.append(self.caller("call"))
            except CommandError as error:
                self.failures.append((start, str(error)))


def run(cluster: Cluster, drivers: list[Driver], root: Path) -> None:
    payments = ThreadingHTTPServer(("127.0.0.1", 0), Payments)
    threading.Thread(target=payments.serve_forever, daemon=True).start()
    deployments = [
        Deployment(kind, Namespace(cluster, driver), root, f"http://127.0.0.1:{payments.server_port}")
        for kind, language in LANGUAGES.items()
        for driver in drivers
        if driver.language == language
    ]

    def check(step: Callable[[Deployment], None]) -> None:
        def without_failures(deployment: Deployment) -> str:
            before = len(deployment.responses)
            try:
                step(deployment)
                deployment.await_calls(10)
            finally:
                failures, deployment.failures = deployment.failures, []
            equal(failures[:5], [])
            return f"{len(deployment.responses) - before} calls"

        concurrently(lambda each: report(f"{each.kind}: {step.__name__}", lambda: without_failures(each)), deployments)

    check(Deployment.starts)
    check(Deployment.all_workers_follow_a_change)
    check(Deployment.rolling_deployment)
    check(Deployment.kill_of_an_instance)
    cluster.kill_leader()
    check(Deployment.death_of_the_leader)
    cluster.kill_leader()
    check(Deployment.a_minute_without_a_quorum)
    cluster.start()
    check(Deployment.recovery)
    for deployment in deployments:
        deployment.stopped.set()
        for process in deployment.instances.values():
            process.terminate()
