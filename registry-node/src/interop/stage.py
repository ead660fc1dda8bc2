"""Shared test support: logged processes, retries and the cluster. The script `run` sets up the network."""
import json
import os
import subprocess
import sys
import time
import traceback
import urllib.request
from http.client import HTTPException
from pathlib import Path

HERE = Path(__file__).resolve().parent
BUILT = HERE / "target"
CHECKOUT = Path(os.environ.get("CHECKOUT", HERE.parents[2]))  # provides the node and registryctl
HOST = "10.0.0.10"  # the address of all service instances
PATIENCE_SECONDS = 150  # on an overloaded machine Spring takes more than a minute to start
SILENT_SECONDS = 12
LOG_LINES = 60
BEGAN = time.monotonic()

# Outside the namespaces of `run`, the trials' addresses may belong to other machines.
if "INTEROP_ISOLATED" not in os.environ:
    sys.exit(f"start the trials with {HERE / 'run'}")


class Failure(Exception):
    """An expectation is not met, possibly only temporarily."""


FAILURES = (Failure, OSError, HTTPException)


def say(text):
    print(f"{time.monotonic() - BEGAN:4.0f} s  {text}", flush=True)


def expect(what, was, expected):
    if was != expected:
        raise Failure(f"{what}: {was} (expected: {expected})")


def soon(attempt):
    """Retries a function until it succeeds or the timeout expires, and returns its result."""
    end = time.monotonic() + PATIENCE_SECONDS
    tell_at = time.monotonic() + SILENT_SECONDS
    while True:
        try:
            return attempt()
        except FAILURES as failure:
            if time.monotonic() > end:
                raise
            if time.monotonic() > tell_at:
                say(f"still waiting: {failure}")
                tell_at = end
            time.sleep(0.2)


def call(url, method="GET", body=None, headers=None, tls=None):
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    headers = {"Accept": "application/json", "Content-Type": "application/json", **(headers or {})}
    request = urllib.request.Request(url, data, headers, method=method)
    try:
        with urllib.request.urlopen(request, timeout=30, context=tls) as answer:
            return answer.read().decode()
    except urllib.error.HTTPError as error:
        raise Failure(f"{method} {url}: {error.code} {error.read().decode()}") from None


def launch(name, *command, **options):
    """Starts a process whose output is appended to NAME.log."""
    with open(f"{name}.log", "a") as log:
        return subprocess.Popen(command, **{"stdout": log, "stderr": log, **options})


def java(program, main):
    """Returns the command line of a Java program that the script `build` has compiled."""
    return ["java", "-XX:+UseSerialGC", "-Xmn96m", f"@{BUILT / program}/arguments", f"interop.{main}"]


def perform(trial):
    """Runs a test, and prints the tail of every log if it fails."""
    try:
        trial()
    except Exception:
        for log in sorted(Path().glob("*.log")):
            lines = [line[:400] for line in log.read_text(errors="replace").splitlines() if not line.startswith("\t")]
            print(f"\n--- {log.resolve()}", *lines[-LOG_LINES:], sep="\n", flush=True)
        sys.exit(f"\nFAILED: {traceback.format_exc()}")


class Cluster:
    """Three nodes with the Eureka, Consul and DNS APIs enabled, and default settings otherwise."""

    HOSTS = {"n1": "10.0.0.1", "n2": "10.0.0.2", "n3": "10.0.0.3"}
    ID = "interop"
    HTTP_PORT = 7501
    EUREKA = ",".join(f"http://{host}:7501/eureka/" for host in HOSTS.values())

    def __init__(self, settings=None, **variables):
        self.settings = settings or {}
        self.variables = {"REGISTRY_INSECURE": "true", "REGISTRY_MEMBERSHIP_ALLOW_BOOTSTRAP": "true"} | variables
        self.running = {}
        for node in self.HOSTS:
            self.start(node)

    def start(self, node):
        ports = {"grpc": 7401, "http": self.HTTP_PORT, "raft": 7601, "peer": 7701}
        members = [
            {"id": member, **{name: f"{host}:{port}" for name, port in ports.items()}}
            for member, host in self.HOSTS.items()
        ]
        config = {
            "cluster": {"id": self.ID, "members": members},
            "node": {"id": node, "data-dir": str(Path(node).resolve())},
            "eureka": {"enabled": True},
            "consul": {"enabled": True},
            "dns": {"enabled": True, "port": 53, "domain": "consul"},  # Prometheus can only query port 53
        }
        Path(f"{node}.yaml").write_text(json.dumps(config | self.settings))
        program = CHECKOUT / "registry-node/bin/registry-node"
        self.running[node] = launch(node, program, "--config", f"{node}.yaml", env=os.environ | self.variables)

    def kill(self, node):
        process = self.running.pop(node)
        process.kill()
        process.wait()

    def await_ready(self):
        for node in self.running:
            soon(lambda: call(f"http://{self.HOSTS[node]}:{self.HTTP_PORT}/readyz"))

    def rest(self, service, more="", method="GET", body=None):
        """Calls the REST endpoint for a service's instances on a running node."""
        node = f"http://{self.HOSTS[next(iter(self.running))]}:{self.HTTP_PORT}"
        return json.loads(call(f"{node}/v1/namespaces/default/services/{service}/instances{more}", method, body))

    def instances(self, service):
        """Returns the instances of a service, keyed by HOST:PORT."""
        found = self.rest(service, "?filter=all&with_lease_state=true")["instances"]
        return {each["spec"]["endpoints"][0]["uri"].split("/")[2]: each for each in found}
