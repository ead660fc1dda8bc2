"""Runs applications in real frameworks under continuous calls: this driver -> service "front" -> service "back".

    python3 frameworks.py [NAME...]    NAME is a row of APPLICATIONS; the default is all

An application is a row of APPLICATIONS, and a directory in applications/. Its command runs in a copy of the directory,
once as "front" and several times as "back". All applications share one node with TLS and access control.

    Environment   HOST, PORT, SERVICE, and the REGISTRY_ variables, with a namespace for each application
    Start         Listen, and register as SERVICE with the URI http://HOST:PORT and the default id. Watch "back".
    SIGTERM       Sent to the first process. Drain, finish the open requests, deregister, and exit.
    SIGKILL       Sent to the process group. It must close the port.

    POST /store?sha256=HEX
        Respond 200 with PORT as the body if the request's body has this checksum, and 400 otherwise.
    POST /relay?sha256=HEX&timeout=MILLISECONDS
        Send the body through the library to /store?sha256=HEX of "back", as a stream if possible. Limit the call with
        the framework's usual deadline. Respond with its status and body, or with 502 or 504 and the error as the body.
        Set the header x-process to the id of the process that has called, because each process ejects on its own.

Keep idle connections open for a minute, or not at all. Otherwise a POST may meet a connection that is being closed.
"""

import hashlib
import os
import shutil
import signal
import socket
import sys
import threading
import time
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import NamedTuple

from cluster import CA, Cluster
from harness import (
    LIBRARIES,
    PATIENCE,
    WORK,
    Process,
    cleanup,
    concurrently,
    equal,
    eventually,
    execute,
    free_port,
    report,
    results,
)

CALLERS = 2
BODY_BYTES = 100_000
HANG_TIMEOUT = 2
MAX_TIMEOUTS = 5
EJECTION_TIME = 10


@dataclass(frozen=True)
class Application:
    name: str
    directory: str
    command: list[str]
    prepare: Callable[[Path], object] | None = None  # installs or builds in the copy of the directory
    reload: Callable[[Process], object] | None = None  # replaces workers of an instance, which must fail no call


def hang_up(process: Process) -> None:
    process.send_signal(signal.SIGHUP)


def npm_install(*packages: str) -> Callable[[Path], object]:
    options = ["--install-links", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline"]
    return lambda directory: execute("npm", "install", "--prefix", directory, *options, LIBRARIES / "node", *packages)


def reload_pm2(process: Process) -> None:
    execute("./pm2", process.pid, cwd=WORK / "pm2")


def go_build(directory: Path) -> None:
    execute("go", "build", "-o", directory / "proxy", cwd=LIBRARIES / "conformance/applications/go")


NEST = [f"@nestjs/{name}@12" for name in ("common", "core", "platform-express", "axios")]

APPLICATIONS = [
    Application("django-uwsgi", "django", [sys.executable, "serve.py"], reload=hang_up),
    Application("django-gevent", "django", ["gunicorn", "--worker-class=gevent", "--preload", "patched:application"]),
    Application("fastapi", "fastapi", ["gunicorn", "--worker-class=uvicorn.workers.UvicornWorker", "relay:app"]),
    Application("fastify", "node", ["node", "fastify.mjs"], npm_install("fastify@5")),
    Application("nestjs", "node", ["node", "nest.mjs"], npm_install(*NEST, "axios@1", "reflect-metadata", "rxjs@7")),
    Application("pm2", "node", ["./pm2"], npm_install("express@5", "pm2@7"), reload_pm2),
    Application("go-proxy", "go", ["./proxy"], go_build),
]


class Call(NamedTuple):
    start: float
    end: float
    status: int
    text: str
    process: str


class Deployment:
    def __init__(self, application: Application, cluster: Cluster) -> None:
        self.application, self.cluster = application, cluster
        self.directory = WORK / application.name
        self.instances: dict[int, Process] = {}  # by port
        self.front = 0
        self.calls: list[Call] = []
        self._stopped = threading.Event()
        self._callers: list[threading.Thread] = []

    def starts(self) -> str:
        shutil.copytree(Path(__file__).parent / "applications" / self.application.directory, self.directory)
        if self.application.prepare:
            self.application.prepare(self.directory)
        concurrently(self._start, ["back", "back"])
        self.front = self._start("front")
        self._start_calling()
        for port in self._backs():
            self._await_response_of(port)
        return self._expect_no_failure()

    def a_rolling_deployment_fails_no_call(self) -> str:
        self._start_calling()
        for old in self._backs():
            self._await_response_of(self._start("back"))
            (process := self.instances.pop(old)).terminate()
            assert process.wait(PATIENCE) in (0, -signal.SIGTERM), f"see {process.log}"
            equal(self._status("back", old), "absent")
        return self._expect_no_failure()

    def a_reload_fails_no_call(self) -> str:
        assert self.application.reload
        self._start_calling()
        self.application.reload(self.instances[port := self._backs()[0]])
        self._await_calls(100)
        self._await_response_of(port)
        return self._expect_no_failure()

    def a_hung_instance_is_avoided_after_five_timeouts(self) -> str:
        """The instance has a valid lease, and its kernel accepts connections, but it never responds."""
        hung = cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))
        endpoint = {"uri": f"http://127.0.0.1:{hung.getsockname()[1]}"}
        spec = {"key": {"instance_id": "hung"}, "endpoints": [endpoint], "lease": {"no_ttl": True}}
        self.cluster.api("POST", self._path("back"), instance=spec)
        timeouts: defaultdict[str, list[Call]] = defaultdict(list)
        successes: defaultdict[str, int] = defaultdict(int)  # of each process, since its last timeout
        deadline = time.monotonic() + 2 * PATIENCE
        try:
            while not any(len(timeouts[each]) >= MAX_TIMEOUTS and count >= 12 for each, count in successes.items()):
                assert time.monotonic() < deadline, f"timeouts: {dict(timeouts)}"
                if (call := self._call(HANG_TIMEOUT)).status == 200:
                    successes[call.process] += 1
                    continue
                assert call.process and call.end - call.start > HANG_TIMEOUT - 0.1, call
                earlier = timeouts[call.process]
                # After the ejection, only a trial call may go to the instance.
                assert len(earlier) < MAX_TIMEOUTS or call.start - earlier[-1].end > EJECTION_TIME - 1, [*earlier, call]
                earlier.append(call)
                successes[call.process] = 0
        finally:
            self.cluster.api("DELETE", f"{self._path('back')}/hung")
            hung.close()
        return f"timeouts of each process: {[len(each) for each in timeouts.values()]}"

    def a_kill_fails_only_the_calls_in_flight(self) -> str:
        self._start_calling()
        self._await_response_of(victim := self._backs()[0])
        before = time.monotonic()
        self.instances.pop(victim).kill()
        eventually(lambda: is_listening(victim), False)
        after = time.monotonic()
        self._await_calls(30)
        return self._expect_no_failure(lambda call: call.status > 500 and call.end > before and call.start < after)

    def stop_calling(self) -> None:
        self._stopped.set()
        while self._callers:
            self._callers.pop().join()

    def _start(self, service: str) -> int:
        port = free_port()
        variables = {
            "HOST": "127.0.0.1",
            "PORT": str(port),
            "SERVICE": service,
            "PYTHONPATH": str(LIBRARIES / "python"),
            "REGISTRY_URLS": ",".join(self.cluster.urls),
            "REGISTRY_NAMESPACE": self.application.name,
            "REGISTRY_CA": str(CA),
            "REGISTRY_TOKEN_FILE": str(self.cluster.token_file),
        }
        name = f"{self.application.name}-{service}-{port}"
        process = self.instances[port] = Process(name, self.application.command, variables, cwd=self.directory)
        eventually(lambda: process.poll() is not None or self._status(service, port) == "UP")
        assert process.poll() is None and is_listening(port), f"see {process.log}"
        return port

    def _backs(self) -> list[int]:
        return [port for port in self.instances if port != self.front]

    def _path(self, service: str) -> str:
        return f"/v1/namespaces/{self.application.name}/services/{service}/instances"

    def _status(self, service: str, port: int) -> str:
        found = self.cluster.api("GET", f"{self._path(service)}/127.0.0.1:{port}").get("instance", {})
        return str(found.get("status", "absent")).removeprefix("EFFECTIVE_STATUS_")

    def _start_calling(self) -> None:
        def call_continuously() -> None:
            while not self._stopped.wait(0.05):
                self.calls.append(self._call(PATIENCE / 2))

        self.calls = []
        self._stopped.clear()
        self._callers = [threading.Thread(target=call_continuously, daemon=True) for _ in range(CALLERS)]
        for caller in self._callers:
            caller.start()

    def _call(self, timeout: float) -> Call:
        checksum = hashlib.sha256(body := os.urandom(BODY_BYTES)).hexdigest()
        start, connection = time.monotonic(), HTTPConnection("127.0.0.1", self.front, timeout=PATIENCE)
        try:
            path = f"/relay?sha256={checksum}&timeout={timeout * 1000:.0f}"
            connection.request("POST", path, body, {"content-type": "application/octet-stream"})
            response = connection.getresponse()
            result = response.status, response.read(500).decode(errors="replace"), response.getheader("x-process", "")
        except (OSError, HTTPException) as error:
            result = 0, repr(error), ""
        finally:
            connection.close()
        return Call(start, time.monotonic(), *result)

    def _await_calls(self, count: int) -> None:
        target = len(self.calls) + count
        eventually(lambda: len(self.calls) >= target)

    def _await_response_of(self, port: int) -> None:
        seen = len(self.calls)
        eventually(lambda: any(call.text == str(port) or call.status != 200 for call in self.calls[seen:]))

    def _expect_no_failure(self, excused: Callable[[Call], bool] = lambda call: False) -> str:
        self._await_calls(10)
        self.stop_calling()
        failures = [call for call in self.calls if call.status != 200]
        equal([call for call in failures if not excused(call)][:5], [])
        return f"{len(self.calls)} calls, {len(failures)} failed"


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def run(applications: list[Application]) -> None:
    cluster = Cluster(size=1)
    cluster.start()
    deployments = [Deployment(each, cluster) for each in applications]

    def check(step: Callable[[Deployment], str], deployment: Deployment) -> None:
        report(f"{deployment.application.name}: {step.__name__}", partial(step, deployment))
        deployment.stop_calling()

    # All applications take each step together, so that no start competes with the short timeouts for the CPU.
    concurrently(partial(check, Deployment.starts), deployments)
    started = [each for each in deployments if each.front]
    concurrently(partial(check, Deployment.a_rolling_deployment_fails_no_call), started)
    reloading = [each for each in started if each.application.reload]
    concurrently(partial(check, Deployment.a_reload_fails_no_call), reloading)
    concurrently(partial(check, Deployment.a_hung_instance_is_avoided_after_five_timeouts), started)
    concurrently(partial(check, Deployment.a_kill_fails_only_the_calls_in_flight), started)


if __name__ == "__main__":
    known = {each.name: each for each in APPLICATIONS}
    if not known.keys() >= set(sys.argv[1:]):
        sys.exit(f"usage: frameworks.py [{' | '.join(known)}]...")
    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(parents=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with cleanup:
        run([known[name] for name in sys.argv[1:] or known])
    print(f"The logs are in {WORK}\nframeworks: {results.count(True)} passed, {results.count(False)} failed")
    sys.exit(0 if all(results) else 1)
