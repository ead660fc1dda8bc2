"""Takes a canary through 5, 50, 100 and 0 % while both versions scale, under continuous calls.

The callers are a Spring application with the starter, gRPC for Java with xDS, HAProxy with the shipped template, and a
client of DNS SRV records. No call may fail. Ten seconds after each step, the share must be within a tenth of its
target, or one percentage point. Then each change that the web UI previews must give the callers the previewed share.
"""
import json
import math
import socket
import subprocess
import time
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any
from urllib.parse import urlencode

from driver import Driver
from stage import CHECKOUT, FAILURES, HOST, Cluster, call, expect, java, launch, perform, say, soon
from xds import DEADLINE_SECONDS, registryctl

ADDRESSES = ",".join(f"{host}:7401" for host in Cluster.HOSTS.values())
PORTS = {"1": range(9011, 9018), "2": range(9021, 9028)}  # by version
GRPC_OFFSET = 100
HAPROXY, SPRING = 8080, 8081
SETTLE_SECONDS = 10
PAUSE_SECONDS = 0.02
# The share, and the numbers of old and new instances. A repeated share is not set again.
STEPS = [(5, 2, 7), (5, 7, 2), (5, 1, 7), (50, 2, 7), (50, 7, 1), (100, 3, 4), (0, 5, 2)]
API = f"http://{Cluster.HOSTS['n1']}:{Cluster.HTTP_PORT}/v1"
SERVICE = f"{API}/namespaces/default/services/payments"
# gRPC picks at random. One sample in 500 million is further than this from its expected value.
STANDARD_DEVIATIONS = 6


class Backend(BaseHTTPRequestHandler):
    """Responds with its port."""

    protocol_version = "HTTP/1.1"

    def handle(self) -> None:
        with suppress(ConnectionResetError):  # HAProxy resets its idle connections
            super().handle()

    def do_POST(self) -> None:
        if "Transfer-Encoding" in self.headers:
            self.rfile.read(len(b"0\r\n\r\n"))
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n%d" % self.connection.getsockname()[1])


class Caller:
    """Calls in a thread. `send` makes a number of calls, and returns the HTTP port of each instance, or an error."""

    def __init__(self, name: str, send: Callable[[int], list[str]], is_random: bool = False) -> None:
        self.name, self.send, self.is_random = name, send, is_random
        self.outcomes: list[str] = []
        self.sample = slice(0, 0)
        soon(lambda: expect(f"{name} reaches an instance", send(1)[0].isdigit(), True))
        Thread(target=self.run, daemon=True).start()

    def run(self) -> None:
        while True:
            sampling = len(self.outcomes) < self.sample.stop
            try:
                self.outcomes += self.send(100 if sampling else 3)
            except FAILURES as failure:
                self.outcomes.append(repr(failure))
            time.sleep(0 if sampling else PAUSE_SECONDS)

    def start_sample(self, target: float, tolerance: float) -> None:
        start = len(self.outcomes)
        # A random caller needs enough calls for the tolerance to span the standard deviations.
        needed = STANDARD_DEVIATIONS**2 * target * (100 - target) / tolerance**2 if self.is_random and tolerance else 0
        self.sample = slice(start, start + max(1000, math.ceil(needed)))

    def check(self, target: float, tolerance: float, registered: set[int]) -> str:
        while (made := len(self.outcomes)) < self.sample.stop:
            soon(lambda: expect(f"{self.name} makes calls", len(self.outcomes) > made, True))
        expect(f"failed calls of {self.name}", Counter(each for each in self.outcomes if not each.isdigit()), {})
        ports = [int(each) for each in self.outcomes[self.sample]]
        expect(f"removed instances that {self.name} calls", set(ports) - registered, set())
        share = 100 * sum(port in PORTS["2"] for port in ports) / len(ports)
        expect(f"{share} % through {self.name} is close to {target} %", abs(share - target) <= tolerance, True)
        return f"{self.name} {share:.1f} %"


class SrvClient:
    """Looks up the SRV records for each batch of calls, and calls their targets by smooth weighted round robin."""

    def __init__(self) -> None:
        self.weights: dict[int, int] = {}
        self.credits: Counter[int] = Counter()

    def __call__(self, count: int) -> list[str]:
        query = ["dig", "+short", "+tcp", f"@{Cluster.HOSTS['n1']}", "payments.service.consul", "SRV"]
        records = [line.split() for line in subprocess.check_output(query, text=True).splitlines()]
        weights = {int(port): int(weight) for _, weight, port, _ in records}
        if weights != self.weights:
            self.weights, self.credits = weights, Counter()
        return [call(f"http://{HOST}:{self.pick()}/", "POST") for _ in range(count)]

    def pick(self) -> int:
        self.credits.update(self.weights)
        port = self.credits.most_common(1)[0][0]
        self.credits[port] -= sum(self.weights.values())
        return port


def start_callers() -> list[Caller]:
    options = [f"--server.port={SPRING}", f"--serviceregistry.addresses={ADDRESSES}", "--callee=payments"]
    options += ["--spring.application.name=orders", "--serviceregistry.registration.enabled=false"]
    launch("spring", *java("with-starter", "PaymentService"), *options)

    node = f"{Cluster.HOSTS['n1']}:7401"  # gRPC for Java cannot fail over between several addresses
    Path("xds.json").write_text(registryctl("xds", "bootstrap", "--client", "java", "--address", node))
    grpc = Driver("xds", "env", "GRPC_XDS_BOOTSTRAP=xds.json", *java("grpc-xds", "XdsClient"))

    # Master-worker mode and SIGUSR2, as in HAProxy's systemd unit.
    reload = "if [ -e pid ]; then kill -USR2 $(cat pid); else haproxy -W -D -p pid -f haproxy.cfg; fi"
    files = f"{CHECKOUT}/cluster-config/proxies/gateway-haproxy.cfg.mustache:haproxy.cfg"
    command = [CHECKOUT / "registry-cli/bin/registryctl", "template", files, "--address", ADDRESSES, "--reload", reload]
    launch("template", "env", "REGISTRY_REPORTED_SERVICE=gateway", *command)

    def starter(count: int) -> list[str]:
        ports = json.loads(call(f"http://{HOST}:{SPRING}/calls?count={count}", "POST"))
        return [str(port or "failed") for port in ports]

    def xds(count: int) -> list[str]:
        outcomes = grpc.ask("payments~endpoint=grpc", count, DEADLINE_SECONDS)
        return [str(int(each) - GRPC_OFFSET) if each.isdigit() else each for each in outcomes]

    def haproxy(count: int) -> list[str]:
        return [call(f"http://{HOST}:{HAPROXY}/", "POST") for _ in range(count)]

    soon(lambda: call(f"http://{HOST}:{SPRING}/client?timeout=0", "POST"))
    return [
        Caller("starter", starter),
        Caller("xDS", xds, is_random=True),
        Caller("HAProxy", haproxy),
        Caller("DNS", SrvClient()),
    ]


def scale(cluster: Cluster, registered: set[int], old: int, new: int) -> set[int]:
    """Registers and deregisters instances, and returns their ports. The servers keep running."""
    wanted = {*PORTS["1"][:old], *PORTS["2"][:new]}
    for port in wanted - registered:
        instance = {
            "key": {"instance_id": f"i{port}"},
            "endpoints": [
                {"name": "http", "uri": f"http://{HOST}:{port}"},
                {"name": "grpc", "uri": f"grpc://{HOST}:{port + GRPC_OFFSET}"},
            ],
            "metadata": {"version": "2" if port in PORTS["2"] else "1"},
            "lease": {"no_ttl": True},
        }
        cluster.rest("payments", "", "POST", {"instance": instance})
    for port in registered - wanted:
        cluster.rest("payments", f"/i{port}", "DELETE")
    return wanted


def measure(callers: list[Caller], target: float, tolerance: float, registered: set[int]) -> str:
    time.sleep(SETTLE_SECONDS)
    for caller in callers:
        caller.start_sample(target, tolerance)
    return ", ".join(each.check(target, tolerance, registered) for each in callers)


def preview_and_set(url: str, body: dict[str, Any]) -> dict[str, Any]:
    """Sets an override on the condition of its dry run, as the web UI does. Returns the dry run."""
    preview: dict[str, Any] = json.loads(call(url, "POST", body | {"dry_run": True}))
    call(url, "POST", body | {"if_etag": preview["etag"]})
    return preview


def preview_and_clear(group: dict[str, str], weight: bool) -> dict[str, Any]:
    query = {f"group.{name}": value for name, value in group.items()} | {"weight": json.dumps(weight)}
    preview: dict[str, Any] = json.loads(call(f"{API}/overrides:previewClear?{urlencode(query)}"))
    condition = {"if_etag": preview["etag"]}
    if weight:
        call(f"{SERVICE}/weight-override?{urlencode({'selector': group['selector']} | condition)}", "DELETE")
    else:
        call(f"{API}/overrides:undrain", "POST", {"group": group} | condition)
    return preview


def check_previews(callers: list[Caller], registered: set[int]) -> None:
    """Starts with a share of 0 %, and two instances of each version. Each change moves the share by over 10 points."""
    canary = {"selector": "version=2"}
    old = {"service": "payments", "instance_id": f"i{PORTS['1'][0]}"}
    changes: dict[str, Callable[[], dict[str, Any]]] = {
        "clear": lambda: preview_and_clear({"service": "payments"} | canary, weight=True),
        "weight": lambda: preview_and_set(f"{SERVICE}/traffic", canary | {"weight": 25}),
        "drain": lambda: preview_and_set(f"{API}/overrides:drain", {"group": old}),
        "undrain": lambda: preview_and_clear(old, weight=False),
        "share": lambda: preview_and_set(f"{SERVICE}/traffic", canary | {"share_percent": 70}),
    }
    for name, change in changes.items():
        preview = change()
        split = preview.get("traffic_split") or preview["traffic_splits"][0]
        share = next(each["after_percent"] for each in split["groups"] if each["selector"] == canary["selector"])
        say(f"{name}, previewed as {share:.1f} %: " + measure(callers, share, 4, registered))


def trial() -> None:
    cluster = Cluster({"xds": {"enabled": True}})
    ports = [*PORTS["1"], *PORTS["2"]]
    launch("backends", *java("grpc-xds", "XdsBackends"), *(str(port + GRPC_OFFSET) for port in ports))
    for port in ports:
        Thread(target=ThreadingHTTPServer((HOST, port), Backend).serve_forever, daemon=True).start()
    cluster.await_ready()
    soon(lambda: socket.create_connection((HOST, ports[-1] + GRPC_OFFSET)).close())
    registered = scale(cluster, set(), 3, 1)
    callers = start_callers()
    consumers = json.loads(registryctl("consumers", "payments", "-o", "json", "--address", ADDRESSES))["consumers"]
    expect("the consumers", {each["reported_service"] for each in consumers}, {"orders", "gateway", None})
    say("the callers have started, and are listed as consumers")

    previous = None
    for target, old, new in STEPS:
        if target != previous:
            registryctl("weight", "set", "payments", "-l", "version=2", "--share", str(target), "--address", ADDRESSES)
        previous, registered = target, scale(cluster, registered, old, new)
        tolerance = 0 if target in (0, 100) else max(1, target / 10)
        say(f"{target} %, {old} old, {new} new: " + measure(callers, target, tolerance, registered))
    check_previews(callers, scale(cluster, registered, 2, 2))
    say("no call failed: " + ", ".join(f"{len(each.outcomes)} through {each.name}" for each in callers))


if __name__ == "__main__":
    perform(trial)
