"""The starter with each of Spring's HTTP clients and gateways, and with Spring Cloud Consul Config.

Runs on the oldest and the newest supported Spring Boot.
"""
import socket
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

from stage import FAILURES, HOST, Cluster, call, expect, java, launch, perform, say, soon

NODE = Cluster.HOSTS["n1"]
GOOD, LIGHT, BROKEN, CLOSED, ALSO_CLOSED, CLOSED_HTTPS = range(9001, 9007)
WEIGHTS = {
    "weighted": {GOOD: 300, LIGHT: 100},
    "refusing": {GOOD: 100, CLOSED: 100, ALSO_CLOSED: 100},
    "broken": {GOOD: 100, BROKEN: 100},
    "mixed": {GOOD: 100, CLOSED_HTTPS: 100},
}
EXPECTED = {
    "weighted": {f"{GOOD} body": 12, f"{LIGHT} body": 4},
    "refusing": {f"{GOOD} body": 16},
    "broken": {f"{GOOD} body": 11, "failed": 5},
    "mixed": {f"{GOOD} body": 16},
}
CLIENTS = {"servlet": ["restclient", "feign", "gateway"], "reactive": ["webclient", "gateway"]}


class Backend(BaseHTTPRequestHandler):
    """Responds with its port and the request's body. On the port BROKEN, it closes the connection instead."""

    def handle(self) -> None:
        # A TLS handshake need not have a line break, for which the server would wait.
        if self.connection.recv(1, socket.MSG_PEEK).isalpha():
            super().handle()

    def do_POST(self) -> None:
        port = self.connection.getsockname()[1]
        response = b"%d %s" % (port, self.read_body())
        if port != BROKEN:
            head = b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n" % len(response)
            self.wfile.write(head + response)

    def read_body(self) -> bytes:
        if "Content-Length" in self.headers:
            return self.rfile.read(int(self.headers["Content-Length"]))
        body = b""
        while chunk := self.rfile.read(int(self.rfile.readline(), 16) + 2)[:-2]:
            body += chunk
        return body


def post(client: str, case: str, body: bytes = b"body") -> str:
    headers = {"Content-Type": "text/plain", "Accept": "*/*"}
    try:
        return call(f"http://{HOST}:8080/{client}/{client}-{case}", "POST", body, headers)
    except FAILURES:
        return "failed"


def check(cluster: Cluster, kind: str, generation: str) -> None:
    program = f"{kind}-{generation}"
    options = [f"--spring.application.name={program}", f"--serviceregistry.addresses={NODE}:7401"]

    def put_weight(weight: bytes) -> None:
        call(f"http://{NODE}:7501/v1/kv/config/{program}/serviceregistry.instance.weight", "PUT", weight)

    def registered() -> list[tuple[str, int]]:
        return [(each["status"], each["spec"]["weight"]) for each in cluster.instances(program).values()]

    if kind == "servlet":
        put_weight(b"7")
        options += [f"--spring.config.import=consul:{NODE}:7501", "--spring.cloud.consul.config.watch.wait-time=1"]
    process = launch(program, *java(program, "Clients"), *options)
    soon(lambda: expect(program, registered(), [("EFFECTIVE_STATUS_UP", 7 if kind == "servlet" else 100)]))
    for client in CLIENTS[kind]:
        for case, expected in EXPECTED.items():
            expect(f"{program}, {client}, {case}", Counter(post(client, case) for _ in range(16)), expected)
        say(f"{program}, {client}: follows weights, fails over, ejects, and repeats no sent request")
    large = "x" * 300_000  # more than the servlet Gateway retains
    results = {post("gateway", "refusing", large.encode()) for _ in range(3)} - {"failed"}
    expect(f"{program}, a large body arrives whole", results == {f"{GOOD} {large}"}, True)
    if kind == "reactive":
        expect(f"{program}, a route with lb:https to plaintext instances", post("gateway", "https"), "failed")
    if kind == "servlet":
        put_weight(b"8")
        soon(lambda: expect(program, registered(), [("EFFECTIVE_STATUS_UP", 8)]))
        say(f"{program}: Consul Config has set and changed the registered weight")
    process.terminate()
    process.wait()
    expect(f"{program} after its shutdown", registered(), [])


def trial() -> None:
    cluster = Cluster({"kv": {"enabled": True}})
    for port in GOOD, LIGHT, BROKEN:
        Thread(target=ThreadingHTTPServer((HOST, port), Backend).serve_forever, daemon=True).start()
    cluster.await_ready()
    for client in {each for clients in CLIENTS.values() for each in clients}:
        for case, weights in WEIGHTS.items():
            for port, weight in weights.items():
                scheme = "https" if port == CLOSED_HTTPS else "http"
                instance = {
                    "key": {"instance_id": f"i{port}"},
                    "endpoints": [{"uri": f"{scheme}://{HOST}:{port}"}],
                    "weight": weight,
                    "lease": {"ttl_millis": 3_600_000},
                }
                cluster.rest(f"{client}-{case}", "", "POST", {"instance": instance})
    for kind in CLIENTS:
        for generation in "3.4", "4":
            check(cluster, kind, generation)


if __name__ == "__main__":
    perform(trial)
