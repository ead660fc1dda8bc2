"""Checks that each HTTP adapter behaves like the client that it wraps, with the table in adapter_table.py.

It uses one real node, and the clients of this Python, of the PATH and of JAVA_HOME. The programs in callers/ exchange
JSON lines like the drivers of sessions.py, with these commands:

    connect  urls, addresses, service, adapter; direct (a URL that the plain client calls instead of the service)
    send     path, headers, timeout; size (of the body of a POST); upload (sends it as a stream); follow (redirects);
             cancel (after so many seconds); read (all, parts, first or none).
             Returns the status and the body, or the type of the error.
    close    closes the HTTP client and the view
"""

import argparse
import contextlib
import json
import os
import shutil
import signal
import sys
import threading
from collections.abc import Callable
from functools import partial
from pathlib import Path

from adapter_table import ADAPTERS, ROWS, UPLOAD, Row
from backends import Arrival, Backend, arrivals
from cluster import Cluster
from harness import (
    CHECKOUT,
    ENVIRONMENT,
    PATIENCE,
    WORK,
    Json,
    cleanup,
    concurrently,
    equal,
    eventually,
    execute,
    free_port,
    report,
    results,
)
from sessions import Driver, Session

CALLERS = Path(__file__).resolve().parent / "callers"
MIN_IDLE_TIMEOUT = 2  # no client closes an idle connection sooner


class Services:
    def __init__(self) -> None:
        self.cluster = Cluster(size=1, secure=False)
        self.cluster.start()
        self.uris = [Backend(suspect=number == 0).uri for number in range(50)]
        self.foreign, self.closed = Backend("127.0.0.2").uri, f"http://127.0.0.1:{free_port()}"
        self._names: dict[tuple[object, ...], str] = {}
        self._lock = threading.Lock()

    def offer(self, uris: list[str], shared: bool) -> str:
        """Returns the name of a service with these instances."""
        key = tuple(uris) if shared else (object(),)
        with self._lock:
            if key not in self._names:
                self._names[key] = f"orders{len(self._names)}"
                for number, uri in enumerate(uris):
                    spec = {"key": {"instance_id": str(number)}, "endpoints": [{"uri": uri}], "lease": {"no_ttl": True}}
                    path = f"/v1/namespaces/default/services/{self._names[key]}/instances"
                    self.cluster.api("POST", path, instance=spec)
            return self._names[key]


class Caller(Session):
    def send(self, path: str, **options: object) -> Json:
        """Returns the response, what the instance has echoed, and the number of POSTs that have arrived."""
        headers, before = {"authorization": "Bearer secret", "caller": self.name}, len(self.arrivals)
        defaults = {"timeout": PATIENCE, "size": 0, "upload": False, "follow": False, "cancel": 0, "read": "all"}
        result: Json = self("send", path=path, headers=headers, **{**defaults, **options})
        if result.get("body", "").startswith("{"):
            result |= json.loads(result.pop("body"))
        posts = sum(each.method == "POST" for each in self.arrivals[before:])
        return result | {"failed": "error" in result, "posts": posts}

    @property
    def arrivals(self) -> list[Arrival]:
        return arrivals[self.name]

    def fail_four_times(self) -> None:
        """Leaves the first of two instances one failure before its ejection, and next in turn."""
        statuses = [self.send("/probe").get("status") for _ in range(8)]
        equal(statuses.count(503), 4)
        if statuses[-1] == 503:
            self.send("/probe")

    def outcome(self) -> str:
        """Returns how the call after `fail_four_times` has counted, from the failures that are still allowed."""
        return ["failure", "none", "success"][sum(self.send("/probe")["status"] == 503 for _ in range(4))]

    def close(self) -> None:
        self("close")


class Adapter:
    def __init__(self, name: str, driver: Driver, services: Services) -> None:
        self.name, self.driver, self.services = name, driver, services
        self.features = set(ADAPTERS[name][1].split())

    def check(self, only: str) -> None:
        def run(name: str, needs: str, action: Callable[[], object]) -> None:
            if only in name and self.features.issuperset(needs.split()):
                report(f"{self.name}: {name}", action)

        # These also warm the client up for the rows with a deadline.
        run("failover", "", partial(self._fails_over, upload=False))
        run("failover with a stream", "replay", partial(self._fails_over, upload=True))
        run("connections to 50 instances", "pool", self._reuses_connections)
        run("closing", "close", self._closes_connections)
        for timed in False, True:
            rows = [row for row in ROWS if timed == bool({"timeout", "cancel"} & row.options.keys())]
            rows = [row for row in rows if self.driver.language not in row.skip]
            concurrently(lambda row: run(row.name, row.needs, partial(self._compare, row)), rows)

    def _compare(self, row: Row) -> None:
        uris = [uri + row.prefix for uri in self.services.uris[:2]]
        path = row.path.replace("FOREIGN", self.services.foreign).replace("CLOSED", self.services.closed)
        with self._open(uris, plain=True) as control, self._open(uris) as caller:
            for _ in range(2):  # both clients then have a pooled connection
                control.send("/probe")
            caller.fail_four_times()
            expected, actual = concurrently(lambda each: each.send(path, **row.options), [control, caller])
            equal(actual, expected)
            equal(actual, actual | row.expected)
            if row.outcome:
                equal(caller.outcome(), row.outcome)

    def _fails_over(self, upload: bool) -> None:
        with self._open([self.services.uris[0], self.services.closed]) as caller:
            for _ in range(4):
                result = caller.send("/echo", size=UPLOAD, upload=upload)
                equal(result, result | {"bytes": UPLOAD, "posts": 1})

    def _reuses_connections(self) -> str:
        with self._open(self.services.uris) as caller:
            for _ in range(150):
                equal(caller.send("/echo").get("status"), 200)
            equal(len({each.connection.server for each in caller.arrivals}), 50)
            pairs = zip(caller.arrivals, caller.arrivals[50:], strict=False)
            reused = [a.connection is b.connection for a, b in pairs if b.time - a.time < MIN_IDLE_TIMEOUT]
            equal(reused.count(False), 0)
            return f"{len(reused)} calls reused a connection"

    def _closes_connections(self) -> None:
        for plain in True, False:
            with self._open(self.services.uris[:2], plain) as caller:
                equal([caller.send("/echo").get("status") for _ in range(2)], [200, 200])
            for each in caller.arrivals:
                eventually(partial(getattr, each.connection, "closed"), seconds=PATIENCE / 4)

    def _open(self, uris: list[str], plain: bool = False) -> contextlib.closing[Caller]:
        # A Spring application has one balancer for each service, so each row needs its own service.
        service = "" if plain else self.services.offer(uris, shared=self.driver.language != "spring")
        cluster, direct = self.services.cluster, uris[0] if plain else ""
        nodes = {"urls": cluster.urls, "addresses": cluster.addresses}
        return contextlib.closing(Caller(self.driver, service=service, adapter=self.name, direct=direct, **nodes))


def build(language: str, checkout: Path) -> list[object]:
    """Returns the command of a caller that uses the libraries of a checkout."""
    libraries, output = checkout / "registry-client", WORK / language
    if language == "python":
        return [sys.executable, CALLERS / "caller.py"]
    if language == "node":
        return ["node", CALLERS / "caller.mjs", libraries / "node/index.js"]
    if language == "go":
        shutil.copytree(CALLERS, output)
        execute("go", "mod", "edit", f"-replace=serviceregistry.io/registry={libraries}/go", cwd=output)
        execute("go", "build", "-o", "caller", cwd=output)
        return [output / "caller"]
    name, path = "JdkCaller", f"{libraries}/target/classes:{CHECKOUT}/registry-client/examples/target/dist/lib/*"
    if language == "spring":
        target = "registry-client/spring-boot-starter/target"
        jars = (CHECKOUT / target / "classpath.txt").read_text().strip().split(":")
        # As in the starter's tests, omit the libraries that it only compiles against.
        dependencies = ":".join(jar for jar in jars if "spring-boot-health" not in jar and "-gateway-" not in jar)
        name, path = "SpringCaller", f"{checkout}/{target}/classes:{libraries}/target/classes:{dependencies}"
    assert Path(classes := path.partition(":")[0]).is_dir(), f"{classes} has not been built"
    tools = f"{os.environ['JAVA_HOME']}/bin/" if os.environ.get("JAVA_HOME") else ""
    quick, sources = "-XX:TieredStopAtLevel=1", {CALLERS / "JdkCaller.java", CALLERS / f"{name}.java"}
    execute(f"{tools}javac", f"-J{quick}", "-proc:none", "-cp", path, "-d", output, *sources)
    return [f"{tools}java", quick, "-cp", f"{output}:{path}", name]


def run(names: list[str], checkout: Path, only: str) -> None:
    def check(language: str) -> None:
        driver = Driver(language, commands[language], checkout / "registry-client")
        for name in names:
            if ADAPTERS[name][0] == language:
                Adapter(name, driver, services).check(only)

    commands = {language: build(language, checkout) for language in {ADAPTERS[name][0] for name in names}}
    services = Services()
    concurrently(check, commands)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--adapters", nargs="+", choices=ADAPTERS, default=ADAPTERS)
    parser.add_argument("--only", default="", help="a part of the names of the rows to run")
    parser.add_argument("--checkout", type=Path, default=CHECKOUT, help="a built checkout whose libraries are tested")
    arguments = parser.parse_args()
    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(parents=True)
    ENVIRONMENT["no_proxy"] = "*"
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with cleanup:
        run(list(arguments.adapters), arguments.checkout.resolve(), arguments.only)
    print(f"The logs are in {WORK}\nadapters: {results.count(True)} passed, {results.count(False)} failed")
    sys.exit(0 if results and all(results) else 1)
