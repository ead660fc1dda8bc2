"""What the trials share: programs with logs, waits for conditions, and the cluster. `run` has made their network."""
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
HOST = "10.0.0.10"  # of all services
PATIENCE_SECONDS = 150  # on a starved machine Spring takes more than a minute to start
SILENT_SECONDS = 12
LOG_LINES = 60
BEGAN = time.monotonic()


class Failure(Exception):
    """Something is not as it should be, or not yet."""


FAILURES = (Failure, OSError, HTTPException)


def say(text):
    print(f"{time.monotonic() - BEGAN:4.0f} s  {text}", flush=True)


def expect(what, was, expected):
    if was != expected:
        raise Failure(f"{what}: {was} (expected: {expected})")


def soon(attempt):
    """Repeats a function until it does not fail, and returns its result."""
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


def call(url, method="GET", body=None):
    data = None if body is None else json.dumps(body).encode()
    headers = {"Accept": "application/json", "Content-Type": "application/json"}
    try:
        with urllib.request.urlopen(urllib.request.Request(url, data, headers, method=method), timeout=30) as answer:
            return answer.read().decode()
    except urllib.error.HTTPError as error:
        raise Failure(f"{method} {url}: {error.code} {error.read().decode()}") from None


def launch(name, *command, **options):
    """Starts a program, which writes to NAME.log."""
    with open(f"{name}.log", "a") as log:
        return subprocess.Popen(command, **{"stdout": log, "stderr": log, **options})


def java(program, main):
    """The command for a program that `build` has made."""
    return ["java", "-XX:+UseSerialGC", "-Xmn96m", f"@{BUILT / program}/arguments", f"fleets.{main}"]


def perform(trial):
    """Runs a trial; the ends of all logs are printed when it fails."""
    try:
        trial()
    except Exception:
        for log in sorted(Path().glob("*.log")):
            lines = [line[:400] for line in log.read_text(errors="replace").splitlines() if not line.startswith("\t")]
            print(f"\n--- {log.resolve()}", *lines[-LOG_LINES:], sep="\n", flush=True)
        sys.exit(f"\nFAILED: {traceback.format_exc()}")


class Cluster:
    """Three nodes with all doors open, and defaults otherwise."""

    HOSTS = {"n1": "10.0.0.1", "n2": "10.0.0.2", "n3": "10.0.0.3"}
    HTTP_PORT = 7501
    EUREKA = ",".join(f"http://{host}:7501/eureka/" for host in HOSTS.values())

    def __init__(self, **variables):
        self.variables = variables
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
            "cluster": {"id": "fleets", "members": members},
            "node": {"id": node, "data-dir": str(Path(node).resolve())},
            "eureka": {"enabled": True},
            "consul": {"enabled": True},
            "dns": {"enabled": True, "port": 53, "domain": "consul"},  # Prometheus asks no other port
        }
        Path(f"{node}.yaml").write_text(json.dumps(config))
        program = HERE.parents[1] / "registry-node/bin/registry-node"
        self.running[node] = launch(node, program, "--config", f"{node}.yaml", env=os.environ | self.variables)

    def kill(self, node):
        process = self.running.pop(node)
        process.kill()
        process.wait()

    def await_ready(self):
        for node in self.running:
            soon(lambda: call(f"http://{self.HOSTS[node]}:{self.HTTP_PORT}/readyz"))

    def rest(self, service, more="", method="GET", body=None):
        """A call about the instances of a service, at a node that runs."""
        node = f"http://{self.HOSTS[next(iter(self.running))]}:{self.HTTP_PORT}"
        return json.loads(call(f"{node}/v1/namespaces/default/services/{service}/instances{more}", method, body))

    def instances(self, service):
        """By host and port."""
        found = self.rest(service, "?filter=all&with_lease_state=true")["instances"]
        return {each["spec"]["endpoints"][0]["uri"].split("/")[2]: each for each in found}
