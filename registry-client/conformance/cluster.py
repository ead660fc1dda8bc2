"""Real nodes with TLS and access control, and a TCP proxy that injects faults."""

from __future__ import annotations

import contextlib
import hashlib
import json
import secrets
import shutil
import socket
import ssl
import threading
import time
from collections.abc import Iterator
from http.client import HTTPException, HTTPSConnection
from pathlib import Path
from typing import Any
from urllib.parse import quote

from harness import CHECKOUT, PATIENCE, WORK, Json, Process, cleanup, eventually, execute, free_port
from sessions import URI, Driver, Session

NODES = ["n1", "n2", "n3"]
CERTS = WORK / "certs"
CA = CERTS / "ca.pem"


def new_token(name: str) -> tuple[Path, str]:
    """Returns the file and the hash of a new token."""
    token = f"reg_{name}_{secrets.token_hex(32)}"
    (file := WORK / f"{name}.token").write_text(token)
    return file, hashlib.sha256(token.encode()).hexdigest()


class Cluster:
    def __init__(self, size: int = len(NODES)) -> None:
        ctl = CHECKOUT / "registry-cli/bin/registryctl"
        execute(ctl, "certs", "init", CERTS, "--cluster", "test", *(f"{node}=127.0.0.1" for node in NODES))
        for workload in "app", "stranger":
            execute(ctl, "certs", "client", CERTS, workload)
        self.token_file, digest = new_token("root")
        (WORK / "operators").write_text(f"root {digest}\n")
        self.ports = {node: {name: free_port() for name in ("grpc", "http", "raft", "peer")} for node in NODES[:size]}
        self.urls = [f"https://127.0.0.1:{ports['http']}" for ports in self.ports.values()]
        self.addresses = [f"127.0.0.1:{ports['grpc']}" for ports in self.ports.values()]
        self.running: dict[str, Process] = {}
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self._tls.load_verify_locations(CA)
        self._idle: dict[str, list[HTTPSConnection]] = {node: [] for node in NODES}

    def start(self) -> None:
        """Starts the nodes that are not running, and waits until each one serves a lookup."""
        nodes = list(self.ports)
        members = [{"id": n, **{name: f"127.0.0.1:{port}" for name, port in self.ports[n].items()}} for n in nodes]
        for node in set(nodes) - set(self.running):
            files = {"cert": CERTS / node / "node.pem", "key": CERTS / node / "node.key", "ca": CA}
            config = {
                "cluster": {"id": "test", "members": members},
                "node": {"id": node, "data-dir": WORK / "data" / node},
                "tls": {"mode": "required", **files},
                "auth": {"mode": "closed", "operators": WORK / "operators"},
            }
            (file := WORK / f"{node}.yaml").write_text(json.dumps(config, default=str))
            command = [CHECKOUT / "registry-node/bin/registry-node", "--config", file]
            self.running[node] = Process(node, command, {"JDK_JAVA_OPTIONS": "-Xmx256m -XX:TieredStopAtLevel=1"})
        lookup = "/v1/namespaces/default/services/none/instances"
        eventually(lambda: all(self._send(node, "GET", lookup, {})[0] == 200 for node in nodes), seconds=300)

    def leader(self) -> str:
        return str(self.api("GET", "/v1/namespaces")["header"]["leader_id"])

    def kill_leader(self) -> None:
        self.running.pop(self.leader()).kill()

    def lose_data(self) -> None:
        while self.running:
            self.running.popitem()[1].kill()
        shutil.rmtree(WORK / "data")
        self.start()

    @contextlib.contextmanager
    def slow_disks(self) -> Iterator[None]:
        command = ["strace", "-f", "-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter=1000000"]
        tracers = [Process(f"strace-{node}", [*command, "-p", each.pid], {}) for node, each in self.running.items()]
        try:
            eventually(lambda: all(tracer.printed("DELAYED") for tracer in tracers))
            yield
        finally:
            for tracer in tracers:
                tracer.terminate()
                tracer.wait()

    def api(self, method: str, path: str, **body: Any) -> Json:
        """Sends a request as the operator. Returns an empty object for the status 404."""
        deadline = time.monotonic() + PATIENCE
        while True:
            for node in list(self.running):
                status, text = self._send(node, method, path, body)
                if status in (200, 404):
                    return json.loads(text) if status == 200 else {}
                assert status >= 429 and time.monotonic() < deadline, text
            time.sleep(0.5)

    def _send(self, node: str, method: str, path: str, body: Json) -> tuple[int, str]:
        try:
            connection = self._idle[node].pop()
        except IndexError:
            connection = HTTPSConnection("127.0.0.1", self.ports[node]["http"], timeout=20, context=self._tls)
        try:
            headers = {"Authorization": f"Bearer {self.token_file.read_text()}"}
            connection.request(method, path, json.dumps(body) if body else None, headers)
            text = (response := connection.getresponse()).read().decode()
        except (OSError, HTTPException) as error:
            return 503, repr(error)
        self._idle[node].append(connection)
        return response.status, text


class Namespace:
    """The part of the cluster that one scenario uses for one language."""

    def __init__(self, cluster: Cluster, driver: Driver) -> None:
        self.cluster, self.driver = cluster, driver
        self.name = f"{driver.language}-{secrets.token_hex(4)}"
        self.services = f"/v1/namespaces/{self.name}/services"
        self._sessions: list[Session] = []

    def connect(self, proxies: list[Proxy] | None = None, **options: Any) -> Session:
        addresses = [proxy.address for proxy in proxies] if proxies else self.cluster.addresses
        urls = [f"https://{address}" for address in addresses] if proxies else self.cluster.urls
        options = {"namespace": self.name, "ca_file": CA, "token_file": self.cluster.token_file, **options}
        self._sessions.append(session := Session(self.driver, urls=urls, addresses=addresses, **options))
        return session

    def variables(self) -> dict[str, str]:
        """Returns the environment of an application, with a token for this namespace only."""
        values = {"URLS": ",".join(self.cluster.urls), "NAMESPACE": self.name, "CA": CA, "TOKEN_FILE": self.token()}
        return {f"REGISTRY_{name}": str(value) for name, value in values.items()}

    def token(self) -> Path:
        file, digest = new_token(f"t{secrets.token_hex(4)}")
        self.grant(f"token:{file.stem}", "register", "discover", token_hash=digest)
        return file

    def grant(self, who: str, *verbs: str, **fields: str) -> None:
        rules = [{"verbs": verbs, "namespace": self.name, "service": "*"}]
        self.cluster.api("POST", "/v1/grants", who=who, rules=rules, **fields)

    def proxies(self) -> list[Proxy]:
        protocol = "grpc" if self.driver.language == "java" else "http"
        return [Proxy(ports[protocol]) for ports in self.cluster.ports.values()]

    def add(self, name: str, ttl: int = 0, service: str = "orders", uri: str = URI, **spec: Any) -> str:
        lease = {"ttl_millis": ttl * 1000} if ttl else {"no_ttl": True}
        spec = {"key": {"instance_id": name}, "endpoints": [{"uri": uri}], "lease": lease, **spec}
        return str(self.cluster.api("POST", f"{self.services}/{service}/instances", instance=spec)["lease_id"])

    def get(self, name: str = "a") -> Json:
        path = f"{self.services}/orders/instances/{quote(name, safe='')}?with_lease_state=true"
        return dict(self.cluster.api("GET", path).get("instance", {}))

    def status(self, name: str = "a") -> str:
        return str(self.get(name).get("status", "absent")).removeprefix("EFFECTIVE_STATUS_")

    def remove(self, name: str, service: str = "orders") -> None:
        self.cluster.api("DELETE", f"{self.services}/{service}/instances/{quote(name, safe='')}")

    def await_renewals(self, count: int = 1) -> None:
        before = int(self.get()["renewals"])
        eventually(lambda: int(self.get()["renewals"]) >= before + count)

    def close(self) -> None:
        for session in self._sessions:
            session.start("close")


class Proxy:
    """Forwards connections to a port. While `muted` is set, it discards the responses."""

    def __init__(self, port: int) -> None:
        self.muted = False
        self._sockets: list[socket.socket] = []
        self._hung: list[socket.socket] = []
        listener = cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))
        self.address = f"127.0.0.1:{listener.getsockname()[1]}"
        threading.Thread(target=self._accept, args=(listener, port), daemon=True).start()

    def reset(self) -> None:
        """Breaks the open connections, and forwards new ones."""
        sockets, self._sockets, self.muted = self._sockets, [], False
        for each in sockets:
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)

    def hang(self) -> None:
        """Discards all data of the open connections, and forwards new ones, like a load balancer with a hung node."""
        self._hung = list(self._sockets)

    def _accept(self, listener: socket.socket, port: int) -> None:
        with contextlib.suppress(OSError):
            while True:
                client, node = listener.accept()[0], socket.create_connection(("127.0.0.1", port))
                self._sockets += [client, node]
                for args in (client, node, False), (node, client, True):
                    threading.Thread(target=self._copy, args=args, daemon=True).start()

    def _copy(self, source: socket.socket, target: socket.socket, responses: bool) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                if not (responses and self.muted) and source not in self._hung:
                    target.sendall(data)
            target.shutdown(socket.SHUT_RDWR)
