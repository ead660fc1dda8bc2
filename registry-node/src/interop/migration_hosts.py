"""The hosts of a migration, and the commands that the manual prints for them."""
import json
import os
import re
import shlex
import signal
import subprocess
import sys
import urllib.error
import urllib.request
from pathlib import Path

from stage import CHECKOUT, HERE, PATIENCE_SECONDS, Cluster, expect, launch, soon

GUIDES = HERE.parents[2] / "docs/guides"
CONSUL_SERVER = "10.0.1.1"
MASTER_TOKEN = "master-of-this-test"
ANONYMOUS_ACCESSOR = "00000000-0000-0000-0000-000000000002"
ADDRESSES = ",".join(f"{host}:7401" for host in Cluster.HOSTS.values())
# Serves the ports in its arguments. The path /private needs a header, which only a check's whole definition has.
SERVICES = """
import http.server, sys, threading
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(403 if self.path == "/private" and self.headers["X-Key"] != "k" else 200)
        self.send_header("Content-Length", "0")
        self.end_headers()
    def log_message(self, *arguments):
        pass
for port in sys.argv[1:]:
    threading.Thread(target=http.server.ThreadingHTTPServer(("", int(port)), Handler).serve_forever).start()
"""


def printed(page: str, pattern: str) -> str:
    """Returns the one command in the code blocks of a guide that matches a regular expression."""
    text = re.sub(r"\\\n *", "", (GUIDES / page).read_text())
    blocks = re.findall(r"^ *```(\w*)\n(.*?)^ *```", text, re.MULTILINE | re.DOTALL)
    lines = [line.strip() for language, block in blocks if not language for line in block.splitlines()]
    found = [line for line in lines if re.fullmatch(pattern, line)]
    expect(f"the number of commands like '{pattern}' in {page}", len(found), 1)
    return found[0]


def ip(*commands: str, enter: tuple[str, ...] = ()) -> None:
    subprocess.run([*enter, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


def connect_hosts() -> None:
    """Creates the bridge that connects the hosts to this process, and to the nodes and the Consul server beside it."""
    ip("link add hosts up type bridge", f"address add {CONSUL_SERVER}/24 dev hosts")


def start_consul_server() -> subprocess.Popen[bytes]:
    addresses = [f"-bind={CONSUL_SERVER}", f"-client={CONSUL_SERVER}"]
    options = ["-server", "-bootstrap", "-node=consul-1", "-data-dir=consul-1", "-hcl=disable_update_check=true"]
    acls = f'acl {{ enabled = true, default_policy = "allow", tokens {{ master = "{MASTER_TOKEN}" }} }}'
    options += ['-hcl=primary_datacenter="dc1"', f"-hcl={acls}"]
    return launch("consul-1", "consul", "agent", *addresses, *options)


def call_consul(
    path: str, method: str = "GET", body: str | None = None, token: str = "", at: str = f"{CONSUL_SERVER}:8500"
) -> tuple[int, str]:
    """Returns the status and the body of a response from Consul's server, or from the Consul API at another address."""
    url = f"http://{at}/v1/{path}"
    headers = {"X-Consul-Token": token} if token else {}
    request = urllib.request.Request(url, None if body is None else body.encode(), headers, method=method)
    try:
        with urllib.request.urlopen(request, timeout=PATIENCE_SECONDS) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def protect_keys() -> str:
    """Denies all keys to Consul's anonymous callers, and returns a token that may write them."""

    def put(path: str, body: object) -> dict[str, str]:
        status, text = call_consul(path, "PUT", json.dumps(body), MASTER_TOKEN)
        expect(f"the status of {path}, which returned {text!r}", status, 200)
        return dict(json.loads(text))

    soon(lambda: put("acl/policy", {"Name": "deny", "Rules": 'key_prefix "" { policy = "deny" }'}))
    put("acl/policy", {"Name": "write", "Rules": 'key_prefix "" { policy = "write" }'})
    soon(lambda: put(f"acl/token/{ANONYMOUS_ACCESSOR}", {"Policies": [{"Name": "deny"}]}))
    return put("acl/token", {"Policies": [{"Name": "write"}]})["SecretID"]


class Host:
    """A machine with its own network namespace, and so its own localhost:8500."""

    def __init__(self, name: str, address: str, ports: list[int], definitions: dict[str, object]) -> None:
        self.name = name
        self.address = address
        self._config = Path(name, "consul.d").resolve()
        self._data = Path(name, "consul").resolve()
        self._config.mkdir(parents=True)
        settings = {
            "node_name": name,
            "node_meta": {"rack": "r1"},
            "bind_addr": address,
            "addresses": {"dns": address},
            "data_dir": str(self._data),
            "retry_join": [CONSUL_SERVER],
            "retry_interval": "1s",
            "disable_update_check": True,
            "enable_local_script_checks": True,
        }
        (self._config / "consul.json").write_text(json.dumps(settings | definitions))

        holder = launch(name, "unshare", "--net", "sleep", "infinity").pid
        own = os.readlink("/proc/self/ns/net")
        soon(lambda: expect(f"{name} has a network", os.readlink(f"/proc/{holder}/ns/net") != own, True))
        self._enter = ("nsenter", f"--target={holder}", "--net")
        ip(f"link add {name} up master hosts type veth peer name eth0 netns {holder}")
        links = ["link set lo up", "link set eth0 up", f"address add {address}/24 dev eth0"]
        ip(*links, f"route add default via {CONSUL_SERVER}", enter=self._enter)
        launch(name, *self._enter, sys.executable, "-c", SERVICES, *map(str, ports))
        self.start_consul()

    def run(self, command: str, status: int = 0) -> str:
        """Runs a command on this host, and returns what it printed."""
        done = subprocess.run(
            self._words(command),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=PATIENCE_SECONDS,
            env=self._environment(),
        )
        expect(f"the status of '{command}' on {self.name}, which printed {done.stdout!r}", done.returncode, status)
        return done.stdout

    def put(self, path: str, body: object = None) -> None:
        """Sends a request to the agent of this host."""
        data = "" if body is None else f"-d {shlex.quote(json.dumps(body))}"
        self.run(f"curl -sSf -X PUT 127.0.0.1:8500/v1/{path} {data}")

    def start_consul(self) -> None:
        self.consul = launch(f"{self.name}-consul", *self._words("consul agent -config-dir /etc/consul.d"))

    def start_agent(self, command: str) -> None:
        """Starts the registry's agent, and waits until it serves its API."""
        log = Path(f"{self.name}-agent.log")
        self._logged_before = len(log.read_text()) if log.exists() else 0
        self.agent = launch(log.stem, *self._words(command), env=self._environment())
        self.await_agent_log("Consul API at")

    def stop_agent(self, how: signal.Signals) -> None:
        self.agent.send_signal(how)
        self.agent.wait(PATIENCE_SECONDS)

    def await_agent_log(self, text: str) -> None:
        """Waits until the running agent has logged a text."""
        log = Path(f"{self.name}-agent.log")
        soon(lambda: expect(f"'{text}' is in {log}", text in log.read_text()[self._logged_before :], True))

    def _words(self, command: str) -> list[str]:
        """Splits a command, and replaces the manual's example paths and addresses."""
        actual = {
            "registryctl": str(CHECKOUT / "registry-cli/bin/registryctl"),
            "/etc/consul.d": str(self._config),
            "/opt/consul": str(self._data),
            "n1:7401,n2:7402,n3:7403": ADDRESSES,
        }
        return [*self._enter, *(actual.get(word, word) for word in shlex.split(command))]

    def _environment(self) -> dict[str, str]:
        return os.environ | {"REGISTRY_ADDRESSES": ADDRESSES, "STATE_DIRECTORY": str(Path(self.name).resolve())}
