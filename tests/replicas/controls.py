"""Runs third-party clients against their own servers, to show which faults they cannot survive by their own design."""

import contextlib
import json
import signal
import subprocess
import sys
from collections.abc import Collection, Iterator
from functools import partial
from urllib.request import Request, urlopen

import clients
from clients import BACKEND_PORTS, Client, ConsulWatch, Eureka, Prometheus, Xds, interop_program
from cluster import CERTS, new_token
from deployment import CERTIFICATE, create_balancer_certificate
from harness import CHECKOUT, WORK, Json, Process, concurrently, eventually, execute, throughout
from network import BALANCER_IPS, CONTROLLER, GRPC_PORT, HTTP_PORT, NAME, Host

CONSUL, EUREKA, FILES, XDS = (f"{CONTROLLER}:{port}" for port in (8500, 8761, 8000, 8100))
BALANCER = f"""
defaults
    mode http
    timeout connect 2s
    timeout client 1h
    timeout server 1h
listen http
    bind :{HTTP_PORT} ssl crt "{CERTIFICATE}" alpn h2,http/1.1
    use-server consul if {{ path_beg /v1/ }}
    use-server eureka if {{ path_beg /eureka/ }}
    server consul {CONSUL} weight 0
    server eureka {EUREKA} weight 0
    server files {FILES}
listen grpc
    mode tcp
    bind :{GRPC_PORT} ssl crt "{CERTIFICATE}" alpn h2
    server xds {XDS}
"""


class OwnServers:
    """Consul, a Eureka server, a file server for Prometheus and an xDS server, behind two balancers with one name."""

    def __init__(self) -> None:
        registryctl: list[object] = [CHECKOUT / "registry-cli/bin/registryctl"]
        execute(*registryctl, "certs", "init", CERTS, "--cluster", "test", "n1=127.0.0.1")
        create_balancer_certificate()
        clients.prepare()
        self._start_servers()
        (WORK / "balancer.cfg").write_text(BALANCER)
        self._first_host, second = map(Host, BALANCER_IPS)
        self._first = self._start_balancer(self._first_host)
        self._start_balancer(second)
        self._ports = iter(BACKEND_PORTS)
        self._change()
        self.clients: list[Client] = [Xds("xds", registryctl), ConsulWatch("consul"), Prometheus("prometheus")]
        self.clients.append(Eureka("eureka", [NAME]))
        token_file = new_token("unused")[0]
        concurrently(lambda client: client.start(token_file), self.clients)

    def expect_stale(self, fault: str, names: Collection[str], seconds: float) -> str:
        """Shows that these clients see a change while both balancers work, but not while the first has the fault."""
        self._change()
        eventually(lambda: len(self._current()), len(self.clients), 120)
        with self._failing(fault):
            self._change()
            throughout(seconds, lambda: self._current() & set(names), set())
        return f"stale with their own servers too: {', '.join(sorted(names))}"

    def _current(self) -> set[str]:
        return {each.name for each in self.clients if each.sees(self._port)}

    @contextlib.contextmanager
    def _failing(self, fault: str) -> Iterator[None]:
        if fault == "cut-off":
            with self._first_host.dropping(["0.0.0.0/0"]):
                yield
        elif fault == "kill":
            self._first.kill()
            yield
        else:
            self._first.send_signal(signal.SIGSTOP)
            try:
                yield
            finally:
                self._first.send_signal(signal.SIGCONT)

    def _start_balancer(self, host: Host) -> Process:
        return Process("balancers", host.command("haproxy", "-db", "-f", WORK / "balancer.cfg"), {})

    def _start_servers(self) -> None:
        Process("consul-server", ["consul", "agent", "-dev", "-client", CONTROLLER, "-log-level", "warn"], {})
        settings = [f"--server.address={CONTROLLER}", "--server.port=8761"]
        settings.append("--eureka.server.response-cache-update-interval-ms=500")  # the default is 30 s
        Process("eureka-server", [*interop_program("eureka-server", "EurekaServer", "-Xmx256m"), *settings], {})
        (WORK / "files/prometheus").mkdir(parents=True)
        handler = "import http.server as s; h = s.SimpleHTTPRequestHandler; h.extensions_map[''] = 'application/json'"
        Process("files", [sys.executable, "-c", f"{handler}; s.test(h, port=8000)"], {}, cwd=WORK / "files")
        command = [*interop_program("grpc-xds", "XdsControlPlane"), 8100]
        self._xds = Process("xds-server", command, {}, stdin=subprocess.PIPE, bufsize=0)
        for url in f"{CONSUL}/v1/catalog/nodes", f"{EUREKA}/eureka/apps":
            eventually(partial(_send, "GET", url), seconds=300)

    def _change(self) -> None:
        port = self._port = next(self._ports)
        service = {"Name": "stock", "Address": CONTROLLER, "Port": port}
        assert _send("PUT", f"{CONSUL}/v1/agent/service/register", service)
        instance = {
            "app": "STOCK",
            "instanceId": "stock",
            "vipAddress": "stock",
            "hostName": CONTROLLER,
            "ipAddr": CONTROLLER,
            "status": "UP",
            "port": {"$": port, "@enabled": "true"},
            "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
            "leaseInfo": {"durationInSecs": 3600},
        }
        assert _send("POST", f"{EUREKA}/eureka/apps/STOCK", {"instance": instance})
        (WORK / "files/prometheus/sd").write_text(json.dumps([{"targets": [f"{CONTROLLER}:{port}"]}]))
        assert self._xds.stdin
        self._xds.stdin.write(f"{CONTROLLER} {port}\n".encode())


def _send(method: str, url: str, body: Json | None = None) -> bool:
    data = json.dumps(body).encode() if body else None
    try:
        urlopen(Request(f"http://{url}", data, {"Content-Type": "application/json"}, method=method), timeout=30).close()
    except OSError:
        return False
    return True
