"""Real nodes with TLS and access control, and a TCP proxy that injects faults."""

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
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from pathlib import Path
from typing import Any
from urllib.parse import quote

from harness import CHECKOUT, PATIENCE, WORK, Json, Process, cleanup, eventually, execute, free_port
from sessions import BALANCER_ADDRESSES, BALANCERS, URI, Driver, Session

NODES = ["n1", "n2", "n3"]
CERTS = WORK / "certs"
CA = CERTS / "ca.pem"
REGISTRYCTL = CHECKOUT / "registry-cli/bin/registryctl"
VOTER_PORTS = "grpc", "http", "raft", "peer"
# As variables, which earlier releases ignore if they do not know them.
DISPOSABLE = {"REGISTRY_INSECURE": "true", "REGISTRY_MEMBERSHIP_ALLOW_BOOTSTRAP": "true"}


def new_token(name: str) -> tuple[Path, str]:
    """Returns the file and the hash of a new token."""
    token = f"reg_{name}_{secrets.token_hex(32)}"
    (file := WORK / f"{name}.token").write_text(token)
    return file, hashlib.sha256(token.encode()).hexdigest()


class Cluster:
    """If it has replicas, the clients get only their addresses. The requests of the operator always go to voters."""

    host_name = BALANCERS  # every node's certificate has it

    def __init__(self, size: int = len(NODES), replicas: int = 0, secure: bool = True, consul: bool = False) -> None:
        self.consul = consul
        self.token_file, digest = new_token("root")
        (WORK / "operators").write_text(f"root {digest}\n")
        self.voters = NODES[:size]
        self.replicas = [f"r{number + 1}" for number in range(replicas)]
        self.ports = {node: {name: free_port() for name in VOTER_PORTS} for node in self.voters}
        self.ports |= {node: {name: free_port() for name in ("grpc", "http")} for node in self.replicas}
        self.serving = self.replicas or self.voters
        self.client_ports = [self.ports[node] for node in self.serving]
        self.urls = [f"{'https' if secure else 'http'}://{self.address(node, 'http')}" for node in self.serving]
        self.addresses = [self.address(node, "grpc") for node in self.serving]
        self.running: dict[str, Process] = {}
        self.tls = self._create_certificates() if secure else None
        self._idle: dict[str, list[HTTPConnection]] = {node: [] for node in self.ports}

    def ip(self, node: str) -> str:
        return "127.0.0.1"

    def address(self, node: str, port: str) -> str:
        return f"{self.ip(node)}:{self.ports[node][port]}"

    def start(self, *nodes: str) -> None:
        """Starts these nodes, or all, unless they are running. Waits until each running node serves a lookup."""
        for node in set(nodes or self.ports) - set(self.running):
            self.launch(node)
        lookup = "/v1/namespaces/default/services/none/instances"
        eventually(lambda: all(self.send(node, "GET", lookup, {})[0] == 200 for node in self.running), seconds=300)

    def launch(self, node: str, checkout: Path = CHECKOUT) -> None:
        command = self.command(node, checkout)
        variables = {"JDK_JAVA_OPTIONS": "-Xmx256m -XX:TieredStopAtLevel=1", **DISPOSABLE}
        self.running[node] = Process(node, command, variables)

    def command(self, node: str, checkout: Path = CHECKOUT) -> list[object]:
        (file := WORK / f"{node}.yaml").write_text(json.dumps(self._configuration(node), default=str))
        return [checkout / "registry-node/bin/registry-node", "--config", file]

    def running_voters(self) -> list[str]:
        return [node for node in self.voters if node in self.running]

    def kill_voters(self) -> None:
        for node in self.running_voters():
            self.running.pop(node).kill()

    def leader(self) -> str:
        return str(self.api("GET", "/v1/namespaces")["header"]["leader_id"])

    def kill_leader(self) -> None:
        self.running.pop(self.leader()).kill()

    def add_certificates(self, nodes: list[str]) -> None:
        execute(REGISTRYCTL, "certs", "add", CERTS, *(f"{node}={self.ip(node)}" for node in nodes))

    def replace(self, former: str, node: str) -> None:
        """Adds a node with new addresses, and then removes and stops another, as docs/operations/members.md says."""
        self.ports[node], self._idle[node] = {name: free_port() for name in VOTER_PORTS}, []
        self.voters.append(node)
        self.launch(node)
        eventually(lambda: self.running[node].printed("waiting to be added"), seconds=300)
        addresses = {f"{name}_address": self.address(node, name) for name in VOTER_PORTS}
        self._change_members("POST", "/v1/members", {"node_id": node, **addresses})
        self._change_members("DELETE", f"/v1/members/{former}", {})
        self.voters.remove(former)
        (process := self.running.pop(former)).terminate()
        process.wait(PATIENCE)
        del self.ports[former]
        self.start()

    def _change_members(self, method: str, path: str, body: Json) -> None:
        """Repeats a request until the leader confirms it. A slow attempt may go on after its response."""
        eventually(lambda: any(self.send(n, method, path, body)[0] in (200, 404) for n in self.voters), seconds=300)

    def lose_data(self) -> None:
        self.kill_voters()
        for node in self.voters:
            shutil.rmtree(WORK / "data" / node)
        self.start()  # The replicas keep running, and load the new state by themselves.

    @contextlib.contextmanager
    def slow_disks(self) -> Iterator[None]:
        command = ["strace", "-f", "-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter=1000000"]
        tracers = [Process(f"strace-{node}", [*command, "-p", self.running[node].pid], {}) for node in self.voters]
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
            for node in self.running_voters():
                status, text = self.send(node, method, path, body)
                if status in (200, 404):
                    return json.loads(text) if status == 200 else {}
                assert status >= 429 and time.monotonic() < deadline, text
            time.sleep(0.5)

    def send(self, node: str, method: str, path: str, body: Json) -> tuple[int, str]:
        try:
            connection = self._idle[node].pop()
        except IndexError:
            connection = self.connect(node)
        try:
            connection.request(method, path, json.dumps(body) if body else None, self.credentials())
            text = (response := connection.getresponse()).read().decode()
        except (OSError, HTTPException) as error:
            return 503, repr(error)
        self._idle[node].append(connection)
        return response.status, text

    def credentials(self) -> dict[str, str]:
        return {"Authorization": f"Bearer {self.token_file.read_text()}"} if self.tls else {}

    def connect(self, node: str) -> HTTPConnection:
        if self.tls:
            return HTTPSConnection(self.address(node, "http"), timeout=20, context=self.tls)
        return HTTPConnection(self.address(node, "http"), timeout=20)

    def _create_certificates(self) -> ssl.SSLContext:
        members = [f"{node}={self.ip(node)}" for node in NODES]
        execute(REGISTRYCTL, "certs", "init", CERTS, "--cluster", "test", "--host", self.host_name, *members)
        if self.replicas:
            execute(REGISTRYCTL, "certs", "replica", CERTS, *{self.ip(node) for node in self.replicas}, self.host_name)
        for workload in "app", "stranger":
            execute(REGISTRYCTL, "certs", "client", CERTS, workload)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(CA)
        return context

    def _configuration(self, node: str) -> Json:
        def addresses(of: str, suffix: str = "") -> Json:
            return {name + suffix: self.address(of, name) for name in self.ports[of]}

        config: Json = {
            "cluster": {"id": "test", "members": [{"id": voter, **addresses(voter)} for voter in self.voters]},
            "node": {"id": node, "data-dir": WORK / "data" / node},
        }
        if self.consul:
            config["consul"] = {"enabled": True}
        if node in self.replicas:
            config["node"] |= {"role": "replica", **addresses(node, "-address")}
        if self.tls:
            files = CERTS / ("replica" if node in self.replicas else node)
            config["tls"] = {"mode": "required", "cert": files / "node.pem", "key": files / "node.key", "ca": CA}
            config["auth"] = {"mode": "closed", "operators": WORK / "operators"}
        return config


class Namespace:
    """The part of the cluster that one scenario uses for one language."""

    def __init__(self, cluster: Cluster, driver: Driver, name: str = "") -> None:
        self.cluster, self.driver = cluster, driver
        self.name = name or f"{driver.language}-{secrets.token_hex(4)}"
        self.services = f"/v1/namespaces/{self.name}/services"
        self._protocol = "grpc" if driver.language == "java" else "http"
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
        return [Proxy(ports[self._protocol]) for ports in self.cluster.client_ports]

    def proxies_behind_one_name(self) -> list[Proxy]:
        """Returns two proxies with the same `address`, in the order in which its host name resolves."""
        target, port = self.cluster.client_ports[0][self._protocol], free_port()
        return [Proxy(target, (address, port), BALANCERS) for address in BALANCER_ADDRESSES]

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

    def __init__(self, port: int, bind: tuple[str, int] = ("127.0.0.1", 0), host: str = "127.0.0.1") -> None:
        self.muted = self._frozen = False
        self._sockets: list[socket.socket] = []
        self._hung: list[socket.socket] = []
        listener = cleanup.enter_context(socket.create_server(bind))
        self.address = f"{host}:{listener.getsockname()[1]}"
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

    def freeze(self) -> None:
        """Discards all data, also of new connections, like a stopped process whose kernel still accepts them."""
        self._frozen = True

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
                if not self._frozen and not (responses and self.muted) and source not in self._hung:
                    target.sendall(data)
            if not self._frozen:
                target.shutdown(socket.SHUT_RDWR)
