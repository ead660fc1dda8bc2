"""Takes a canary through 5, 50, 100 and 0 % while both versions scale, under continuous calls.

The callers are a Spring application with the starter, gRPC for Java with xDS, and HAProxy with the shipped template.
No call may fail. Ten seconds after each step, the share must be within a tenth of its target, or one percentage point.
"""
import json
import socket
import time
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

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

    def __init__(self, name: str, send: Callable[[int], list[str]], samples: dict[int, int] | None = None) -> None:
        self.name, self.send, self.samples = name, send, samples or {}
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

    def start_sample(self, target: int) -> None:
        start = len(self.outcomes)
        self.sample = slice(start, start + self.samples.get(target, 1000))

    def check(self, target: int, registered: set[int]) -> str:
        while (made := len(self.outcomes)) < self.sample.stop:
            soon(lambda: expect(f"{self.name} makes calls", len(self.outcomes) > made, True))
        expect(f"failed calls of {self.name}", Counter(each for each in self.outcomes if not each.isdigit()), {})
        ports = [int(each) for each in self.outcomes[self.sample]]
        expect(f"removed instances that {self.name} calls", set(ports) - registered, set())
        share = 100 * sum(port in PORTS["2"] for port in ports) / len(ports)
        tolerance = 0 if target in (0, 100) else max(1, target / 10)
        expect(f"{share} % through {self.name} is close to {target} %", abs(share - target) <= tolerance, True)
        return f"{self.name} {share:.1f} %"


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
    # gRPC picks at random. With these samples, the tolerance is more than four standard deviations.
    return [Caller("starter", starter), Caller("xDS", xds, {5: 15_000, 50: 3_000}), Caller("HAProxy", haproxy)]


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
        time.sleep(SETTLE_SECONDS)
        for caller in callers:
            caller.start_sample(target)
        say(f"{target} %, {old} old, {new} new: " + ", ".join(each.check(target, registered) for each in callers))
    say("no call failed: " + ", ".join(f"{len(each.outcomes)} through {each.name}" for each in callers))


if __name__ == "__main__":
    perform(trial)
