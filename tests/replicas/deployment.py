"""The deployments of the manual: TLS, access control, and two load balancers with a shipped configuration file."""

import json
import socket
from http.client import HTTPException, HTTPSConnection
from pathlib import Path

from cluster import CA, CERTS, Cluster, new_token
from harness import CHECKOUT, WORK, Json, Process, concurrently, eventually, execute
from network import BALANCER_IPS, BALANCER_NAMES, HTTP_PORT, NAME, Host

CERTIFICATE = WORK / "balancer.pem"
NODE_PORTS = {"grpc": 7401, "http": 7501, "raft": 7601, "peer": 7701}
CLIENT_PORTS = [NODE_PORTS["grpc"], NODE_PORTS["http"]]


class Deployment(Cluster):
    """Three voters and the balancers b1 and b2, each on its own host. The balancers use the replicas if there are any.

    The programs come from `checkout`, and the files of the balancers from this checkout.
    """

    host_name = ",".join([NAME, *BALANCER_NAMES])

    def __init__(self, checkout: Path, replicas: int) -> None:
        self.checkout = checkout
        self.hosts = {f"b{number + 1}": Host(ip) for number, ip in enumerate(BALANCER_IPS)}
        self.hosts |= {node: Host(f"10.77.0.{10 + n}") for n, node in enumerate(["n1", "n2", "n3", "r1", "r2"])}
        self.balancers: dict[str, Process] = {}
        super().__init__(replicas=replicas)
        for ports in self.ports.values():
            ports.update({name: NODE_PORTS[name] for name in ports})
        self.client_token_file, self._client_token_hash = new_token("clients")
        create_balancer_certificate()

    def ip(self, node: str) -> str:
        return self.hosts[node].ip

    def command(self, node: str, checkout: Path = CHECKOUT) -> list[object]:
        return self.hosts[node].command(*super().command(node, self.checkout))

    def grant_clients(self) -> None:
        rules = [{"verbs": ["register", "discover"], "namespace": "default", "service": "*"}]
        self.api("POST", "/v1/grants", who="token:clients", rules=rules, token_hash=self._client_token_hash)

    def start_all(self) -> None:
        """Starts whatever is not running, and waits until each balancer uses each of its nodes."""
        self.start()
        for name in {"b1", "b2"} - set(self.balancers):
            self._start_balancer(name)
        self.await_balanced()

    def await_balanced(self) -> None:
        concurrently(lambda name: eventually(lambda: self._used_nodes(name), set(self.serving)), self.balancers)

    def connect_to_balancer(self, name: str = NAME) -> HTTPSConnection:
        return HTTPSConnection(name, HTTP_PORT, timeout=10, context=self.tls)

    def request(self, connection: HTTPSConnection, method: str, path: str, body: Json | None = None) -> tuple[int, str]:
        """Sends a request with the token of the clients, and does not retry it. A network error has the status 0."""
        headers = {"Authorization": f"Bearer {self.client_token_file.read_text()}", "Accept": "application/json"}
        try:
            connection.request(method, path, body and json.dumps(body).encode(), headers)
            response = connection.getresponse()
            return response.status, response.read().decode()
        except (OSError, HTTPException) as error:
            connection.close()
            return 0, repr(error)

    def registryctl(self) -> list[object]:
        return [self.checkout / "registry-cli/bin/registryctl"]

    def _start_balancer(self, name: str) -> None:
        variables = {"BIND_HOST": "0.0.0.0", "NODE_CA": str(CA), "CERTIFICATE": str(CERTIFICATE)}
        variables |= {"PROXY_PROTOCOL": "1"}
        for node in self.serving:
            variables |= {f"{node}_{port}".upper(): self.address(node, port) for port in ("http", "grpc")}
        shipped = CHECKOUT / "cluster-config/proxies" / ("haproxy-replicas.cfg" if self.replicas else "haproxy.cfg")
        # A second file only adds the socket from which the test reads the state of the servers.
        (statistics := WORK / f"{name}.cfg").write_text(f"global\n    stats socket ipv4@{self.ip(name)}:7000\n")
        command = self.hosts[name].command("haproxy", "-db", "-f", shipped, "-f", statistics)
        self.balancers[name] = Process(name, command, variables)

    def _used_nodes(self, balancer: str) -> set[str]:
        try:
            with socket.create_connection((self.ip(balancer), 7000), 5) as connection:
                connection.sendall(b"show stat\n")
                rows = [line.split(",") for line in connection.makefile() if line.startswith("http")]
        except OSError:
            return set()
        name, status, check = 1, 17, 36
        return {row[name] for row in rows if row[status] == "UP" and row[check].endswith("L7OK")}

    def _configuration(self, node: str) -> Json:
        config = super()._configuration(node) | {api: {"enabled": True} for api in ("consul", "eureka", "xds")}
        if not self.replicas:
            config["auth"]["trusted-proxies"] = BALANCER_IPS
            config["tls"]["provider"] = "boringssl"  # so that the two deployments cover both providers
        else:
            config["auth"]["proxy-protocol-sources"] = BALANCER_IPS
            if node in self.replicas:
                config["node"]["balancer-address"] = f"{NAME}:{HTTP_PORT}"
        return config


def create_balancer_certificate() -> None:
    names = ",".join(f"DNS:{name}" for name in [NAME, *BALANCER_NAMES])
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-keyout", "-"]
    extensions = ["-addext", f"subjectAltName={names}", "-addext", "basicConstraints=CA:FALSE"]
    issuer = ["-CA", CA, "-CAkey", CERTS / "ca.key"]
    CERTIFICATE.write_text(execute("openssl", "req", "-x509", "-subj", f"/CN={NAME}", *key, *extensions, *issuer))
