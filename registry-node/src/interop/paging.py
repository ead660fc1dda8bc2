"""Crashes the only instance of a service for each way to register, under Prometheus and Alertmanager.

The job and the rules are the shipped ones. Each crash must page within a minute, and the history must name its cause.
Meanwhile one service is deployed and one is scaled down, for which no alert may even be pending. The Docker engine is a
stand-in, so that the test needs no daemon.
"""
import json
import os
import re
import shutil
import signal
import socketserver
import subprocess
import sys
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Event, Thread
from typing import Any
from urllib.parse import quote

from stage import BUILT, CHECKOUT, HERE, call, expect, java, launch, perform, say, soon

REGISTRYCTL = CHECKOUT / "registry-cli/bin/registryctl"
NODE, PROMETHEUS, ALERTMANAGER, RECEIVER = "127.0.0.1:7501", "127.0.0.1:9090", "127.0.0.1:9093", "127.0.0.1:9094"
MAX_SECONDS = 60
GROUP_WAIT = "10s"
NO_MACHINE = 77
PATIENCE = "--timeout=2m"  # for the first call of a JVM that starts beside many others
# What the history of each service must say.
CAUSES = {
    "agent": "PASSING to CRITICAL",
    "docker": "crashed: .*139",
    "consul-agent": "PASSING to CRITICAL",
    "wrapper": "crashed: signal SIGSEGV",
    "systemd": "crashed: signal SIGSEGV",
    "probe": "PASSING to CRITICAL",
    "java": "crashed: uncaught java.lang.IllegalStateException",
    "spring": "crashed: exit code 3",
    "python": "crashed: uncaught RuntimeError",
    "node": "crashed: uncaught TypeError",
    "go": "crashed: panic",
    "killed": "LAPSED",
}
PYTHON = """import sys, service_registry as r
r.Client().register(r.InstanceSpec(sys.argv[1], "http://127.0.0.1:9000"))
sys.stdin.read()
raise RuntimeError()"""
NODE_JS = """new (require(process.argv[1]).Client)().register({service: 'node', uri: 'http://127.0.0.1:9000'});
process.stdin.resume().on('end', () => { throw new TypeError(); });"""

alerts: dict[tuple[str, str], float] = {}  # the time of the first notification, by alert and service
chat: list[str] = []


class Receiver(BaseHTTPRequestHandler):
    """Stands for the pager and the chat. Its port also passes the TCP check of the container."""

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path == "/chat":
            chat.append(body["text"])
        for labels in (alert["labels"] for alert in body.get("alerts", [])):
            if "service_name" in labels:
                alerts.setdefault((labels["alertname"], labels["service_name"]), time.monotonic())
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n")


class DockerEngine(BaseHTTPRequestHandler):
    """Lists one container until it dies."""

    died = Event()

    def do_GET(self) -> None:
        if self.path.startswith("/events"):
            self.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
            self.died.wait()
            event = b'{"Action":"die","Actor":{"ID":"0123456789abcdef","Attributes":{"exitCode":"139"}}}\n'
            self.wfile.write(b"%x\r\n%s\r\n" % (len(event), event))
            self.rfile.read()
            return
        container = {
            "Id": "0123456789abcdef",
            "Names": ["/app"],
            "State": "running",
            "Labels": {"registry.service": "docker"},
            "Ports": [{"PrivatePort": 9094, "Type": "tcp"}],
            "NetworkSettings": {"Networks": {"bridge": {"IPAddress": "127.0.0.1"}}},
        }
        body = json.dumps([] if self.died.is_set() else [container]).encode()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))


def registryctl(arguments: str) -> None:
    expect(f"exit code of registryctl {arguments}", launch("registryctl", REGISTRYCTL, *arguments.split()).wait(), 0)


def rest(service: str, more: str, method: str = "GET", body: Any = None) -> str:
    return call(f"http://{NODE}/v1/namespaces/default/services/{service}/{more}", method, body)


def register(service: str, ids: str, status: str = "UP") -> None:
    for each in ids:
        instance = {"key": {"instance_id": each}, "status": f"REPORTED_STATUS_{status}", "lease": {"no_ttl": True}}
        rest(service, "instances", "POST", {"instance": instance})


def deregister(service: str, ids: str, query: str = "") -> None:
    for each in ids:
        rest(service, f"instances/{each}{query}", "DELETE")


def query(expression: str) -> dict[str, int]:
    url = f"http://{PROMETHEUS}/api/v1/query?query={quote(f'max by (service_name) ({expression})')}"
    return {each["metric"]["service_name"]: int(each["value"][1]) for each in json.loads(call(url))["data"]["result"]}


def await_evaluation(health: str, expected: dict[str, int]) -> None:
    """Waits until Prometheus has scraped these counts, and has then evaluated its rules."""

    def evaluated_at() -> str:
        return json.loads(call(f"http://{PROMETHEUS}/api/v1/rules"))["data"]["groups"][0]["lastEvaluation"]

    series = f'registry_service_instances{{health="{health}", service_name=~"{"|".join(expected)}"}}'
    soon(lambda: expect(f"{health} instances", query(series), expected))
    before = evaluated_at()
    soon(lambda: expect("the rules were evaluated", evaluated_at() != before, True))


def start_monitoring() -> None:
    shipped = CHECKOUT / "cluster-config/prometheus"
    shutil.copy(shipped / "alerts.yml", ".")
    alerting = f"\nalerting: {{alertmanagers: [{{static_configs: [{{targets: ['{ALERTMANAGER}']}}]}}]}}\n"
    Path("prometheus.yml").write_text((shipped / "prometheus.yml").read_text() + alerting)
    route = {"receiver": "pager", "group_by": ["alertname", "service_name"], "group_wait": GROUP_WAIT}
    receiver = {"name": "pager", "webhook_configs": [{"url": f"http://{RECEIVER}/pager", "send_resolved": False}]}
    Path("alertmanager.yml").write_text(json.dumps({"route": route, "receivers": [receiver]}))
    launch("prometheus", "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb",
           f"--web.listen-address={PROMETHEUS}")
    launch("alertmanager", "prometheus-alertmanager", "--config.file=alertmanager.yml", "--storage.path=alerts",
           f"--web.listen-address={ALERTMANAGER}", "--cluster.listen-address=")


def start_services() -> list[Callable[[], object]]:
    """Starts the services of CAUSES except that under systemd, and returns the functions that crash them."""
    server = [sys.executable, "-m", "http.server", "--bind", "127.0.0.1"]
    checked = launch("checked", *server, "9001")  # the process behind the three services that have a check
    soon(lambda: call("http://127.0.0.1:9001"))
    Path("agent.yaml").write_text("services: [{service: agent, endpoint: 'http://127.0.0.1:9001', check: {http: /}}]")
    launch("agent", REGISTRYCTL, "agent", "--config=agent.yaml", "--docker-socket=docker.sock")
    check = {"http": "http://127.0.0.1:9001", "interval": "10s"}
    Path("consul.json").write_text(json.dumps({"service": {"name": "consul-agent", "port": 9001, "check": check}}))
    launch("consul-agent", REGISTRYCTL, "agent", "--consul-config=consul.json", "--consul-port=0")
    registryctl(f"register probe --id 1 --endpoint http://127.0.0.1:9001 --ttl none --probe http:/ {PATIENCE}")
    wrapper = [REGISTRYCTL, "register", "wrapper", "--id=1", "--endpoint=http://127.0.0.1:9002", "--keep-alive"]
    launch("wrapper", *wrapper, PATIENCE, "--", "sh", "-c", 'echo $$ >wrapped.pid; exec "$@"', "sh",
           *server, "9002")

    spring = ["--spring.application.name=spring", "--server.port=9003", "--serviceregistry.addresses=127.0.0.1:7401"]
    programs = {
        "java": java("paging-java", "PlainService"),
        "spring": java("paging-java", "SpringService") + spring,
        "python": ["python3", "-Bc", PYTHON, "python"],  # Debian's, which runs this test, is too old for the library
        "killed": ["python3", "-Bc", PYTHON, "killed"],
        "node": ["node", "-e", NODE_JS, CHECKOUT / "registry-client/node"],
        "go": [BUILT / "paging-go"],
    }
    running = {name: launch(name, *command, stdin=subprocess.PIPE) for name, command in programs.items()}
    return [
        lambda: checked.send_signal(signal.SIGSEGV),
        lambda: os.kill(int(Path("wrapped.pid").read_text()), signal.SIGSEGV),
        DockerEngine.died.set,
        running["killed"].kill,
        *(process.communicate for name, process in running.items() if name != "killed"),
    ]


def deploy_and_scale_down() -> None:
    """Keeps each step until the rules have seen it. In the first two, fewer than half of the instances are healthy."""
    register("payments", "cde", "STARTING")
    await_evaluation("starting", {"payments": 3})
    register("payments", "c")
    register("payments", "ab", "DRAINING")
    register("scaled", "bcdef", "DRAINING")
    await_evaluation("draining", {"payments": 2, "scaled": 5})
    register("payments", "de")
    deregister("payments", "ab")
    deregister("scaled", "bcdef")
    await_evaluation("healthy", {"payments": 3, "scaled": 1})


def crash_and_check(machine: subprocess.Popen) -> None:
    planned = {"payments": "ab", "scaled": "abcdef", "thinned": "abc"}
    for service, ids in planned.items():
        register(service, ids)
    printed = re.findall(r"^registryctl watch .*CHAT_URL.*", (CHECKOUT / "docs/guides/scripts.md").read_text(), re.M)
    launch("chat", "sh", "-c", *printed)
    soon(lambda: expect("the chat has a message", bool(chat), True))  # before many JVMs start at once
    crashes = start_services()
    soon(lambda: expect("systemd is up", machine.poll() == NO_MACHINE or "_UP" in rest("systemd", "instances"), True))
    causes = dict(CAUSES)
    if machine.poll() == NO_MACHINE:
        say("SKIPPED: registered@, because systemd cannot be started")
        del causes["systemd"]
    else:
        crashes.append(lambda: machine.stdin and machine.stdin.write(b"\n"))
    healthy = dict.fromkeys(causes, 1) | {service: len(ids) for service, ids in planned.items()}
    launch("consumer", REGISTRYCTL, "watch", PATIENCE, *healthy)
    soon(lambda: expect("healthy instances", query('registry_service_instances{health="healthy"}'), healthy))
    soon(lambda: expect("services in use", query("registry_service_in_use").keys(), healthy.keys()))

    say(f"crashing {len(causes)} services")
    crashed_at = time.monotonic()
    for crash in crashes:
        Thread(target=crash, daemon=True).start()
    deregister("thinned", "bc", "?crashed=true")
    deploy_and_scale_down()

    expected = {("RegistryLastInstanceGone", service) for service in causes}
    expected.add(("RegistryFewerThanHalfLeft", "thinned"))
    soon(lambda: expect("missing notifications", expected - set(alerts), set()))
    for service, cause in causes.items():
        seconds = alerts["RegistryLastInstanceGone", service] - crashed_at
        say(f"{service} paged after {seconds:.0f} s")
        expect(f"{service} paged within {MAX_SECONDS} s", seconds <= MAX_SECONDS, True)
        history = rest(service, "history")
        expect(f"'{cause}' is in {history}", bool(re.search(cause, history)), True)
    expect("other notifications", set(alerts) - expected, set())
    expect("pending or firing alerts", query('max_over_time(ALERTS{service_name=~"payments|scaled"}[1h])'), {})
    expect("first and last message", [chat[0], chat[-1]], [f"payments has {n} healthy instances" for n in (2, 3)])
    say("a deployment and scaling down raised no alert")


def trial() -> None:
    os.environ.update(
        PATH=f"{REGISTRYCTL.parent}:{os.environ['PATH']}",
        PYTHONPATH=str(CHECKOUT / "registry-client/python"),
        REGISTRY_HOME_DIR=str(Path("cluster").resolve()),
        CHAT_URL=f"http://{RECEIVER}/chat",
    )
    engine = socketserver.ThreadingUnixStreamServer("docker.sock", DockerEngine)
    engine.daemon_threads = True
    for server in (engine, ThreadingHTTPServer(("127.0.0.1", 9094), Receiver)):
        Thread(target=server.serve_forever, daemon=True).start()
    start_monitoring()
    registryctl("cluster up --all-apis")
    with launch("machine", HERE / "drivers/paging/machine", stdin=subprocess.PIPE, bufsize=0) as machine:
        crash_and_check(machine)


perform(trial)
