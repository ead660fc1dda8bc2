"""The kinds of client. Each runs on its own host, knows only the load balancers, and follows the service "stock"."""

import json
import re
import select
import subprocess
from dataclasses import dataclass
from pathlib import Path
from urllib.request import urlopen

from cluster import CA
from harness import CHECKOUT, PATIENCE, WORK, Process, execute
from network import CONTROLLER, GRPC_PORT, HTTP_PORT, NAME, Host
from sessions import Driver, Session

JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m"]
TRUST_STORE = WORK / "roots.p12"
INTEROP = CHECKOUT / "registry-node/src/interop/target"
BACKEND_PORTS = range(9001, 9201)


@dataclass(frozen=True)
class Lease:
    """The instance that a client keeps registered."""

    service: str
    instance: str
    ttl_seconds: int
    namespace: str = "default"


class Client:
    lease: Lease | None = None

    def __init__(self, name: str) -> None:
        self.name, self.host = name, Host()

    def start(self, token_file: Path) -> None:
        raise NotImplementedError

    def sees(self, port: int) -> bool:
        """Returns true if the application would call the instance of "stock" that has this port, and no other."""
        raise NotImplementedError

    def failures(self) -> int:
        """Returns the number of failed requests that the client has reported."""
        return 0


class Library(Client):
    """One of our libraries with its default settings. `sessions.py` describes the driver."""

    def __init__(self, name: str, command: list[object]) -> None:
        super().__init__(name)
        self._command = command
        self.lease = Lease("orders", name, 15)

    def start(self, token_file: Path) -> None:
        self.driver = Driver(self.name, self.host.command(*self._command))
        urls, addresses = [f"https://{NAME}:{HTTP_PORT}"], [f"{NAME}:{GRPC_PORT}"]
        self._session = Session(self.driver, urls=urls, addresses=addresses, ca_file=CA, token_file=token_file)
        self._session.register(id=self.name, uri=f"http://{self.host.ip}:8080")
        self._session("watch", service="stock")

    def sees(self, port: int) -> bool:
        return self.instances() == [f"stock-{port}"]

    def instances(self) -> list[str]:
        return list(self._session("instances"))

    def look_up(self) -> None:
        self._session("lookup", service="stock", selector="")


class ConsulWatch(Client):
    """The real `consul watch`, without an agent."""

    def start(self, token_file: Path) -> None:
        self._watch(token_file, CONSUL_HTTP_ADDR=f"https://{NAME}:{HTTP_PORT}", CONSUL_CACERT=str(CA))

    def sees(self, port: int) -> bool:
        found = json.loads(self._result.read_text()) if self._result.exists() else []
        return [each["Service"]["Port"] for each in found] == [port]

    def failures(self) -> int:
        return int(self._process.log.read_text().count("errored"))

    def _watch(self, token_file: Path, **variables: str) -> None:
        self._result = WORK / f"{self.name}.json"
        query = ["-type=service", "-service=stock"]
        variables["CONSUL_HTTP_TOKEN"] = token_file.read_text()
        handler = f"cat >'{self._result}.new' && mv '{self._result}.new' '{self._result}'"
        self._process = Process(self.name, self.host.command("consul", "watch", *query, handler), variables)


class Agent(ConsulWatch):
    """Our agent in place of a Consul agent, with one service, and a `consul watch` that uses it."""

    lease = Lease("_nodes", "agent/node", 10, "_consul.default")

    def __init__(self, name: str, registryctl: list[object]) -> None:
        super().__init__(name)
        self._registryctl = registryctl

    def start(self, token_file: Path) -> None:
        (config := WORK / "agent.hcl").write_text('node_name = "agent"\nservice { name = "web"\n port = 8080 }\n')
        options = ["--consul-config", config, "--consul-data-dir", WORK / "agent", *connection_options(token_file)]
        options += ["--consul-servers", f"{NAME}:{HTTP_PORT}"]
        agent = Process("registryctl-agent", self.host.command(*self._registryctl, "agent", *options), {})
        probe = ["curl", "-sf", "--retry-all-errors", "--retry", int(PATIENCE), "--retry-delay", 1]
        execute(*self.host.command(*probe, "http://127.0.0.1:8500/v1/status/leader"))
        assert agent.poll() is None
        self._watch(token_file)


class JavaDriver(Client):
    """A third-party Java client that trusts the cluster's CA. Its driver is one of `registry-node/src/interop`."""

    def _launch(self, program: str, main: str, *flags: str, **variables: str) -> None:
        trust = [f"-Djavax.net.ssl.trustStore={TRUST_STORE}", "-Djavax.net.ssl.trustStorePassword=changeit"]
        command = self.host.command(*interop_program(program, main, *trust, *flags))
        self._process = Process(self.name, command, variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def _ask(self, *words: object) -> list[str]:
        commands, responses = self._process.stdin, self._process.stdout
        assert commands and responses
        commands.write(f"{' '.join(map(str, words))}\n".encode())
        commands.flush()
        assert select.select([responses], [], [], PATIENCE)[0], f"{self.name} does not respond"
        status, *result = responses.readline().decode().split()
        assert status == "ok", result
        return list(result)


class Eureka(JavaDriver):
    """Netflix's client, with a heartbeat every second, and a fetch every ten."""

    PORT = 8080

    def __init__(self, name: str, balancers: list[str]) -> None:
        super().__init__(name)
        self._balancers = balancers
        self.lease = Lease("billing", self.host.ip, 20)

    def start(self, token_file: Path) -> None:
        # The client may try a failed URL twice, and discards a fetch that outlasts the interval. So the timeouts shrink
        # with the interval, from 5 and 8 s in 30 s.
        timeouts = [f"-Deureka.eurekaServer.{name}Timeout=3" for name in ("connect", "read")]
        self._launch("libraries", "Libraries", "-Dinterop.fetch.seconds=10", *timeouts)
        urls = ",".join(f"https://app:{token_file.read_text()}@{name}:{HTTP_PORT}/eureka/" for name in self._balancers)
        # The TTL is twice the duration that the client asks for.
        self._ask(self.PORT, "start", "eureka-client", "billing", self.host.ip, urls, 10)

    def sees(self, port: int) -> bool:
        return self._ask(self.PORT, "find", "stock") == [f"{CONTROLLER}:{port}"]

    def failures(self) -> int:
        """Counts the heartbeats and fetches that have failed on every attempt."""
        return int(self._process.log.read_text().count("was unable to"))


class Xds(JavaDriver):
    """A grpc-java channel to `xds:///stock`, with the bootstrap file of `registryctl`."""

    def __init__(self, name: str, registryctl: list[object]) -> None:
        super().__init__(name)
        self._registryctl = registryctl
        self._failures = 0

    def start(self, token_file: Path) -> None:
        bootstrap = execute(*self._registryctl, "xds", "bootstrap", "--client", "java", *connection_options(token_file))
        self._launch("grpc-xds", "XdsClient", GRPC_XDS_BOOTSTRAP_CONFIG=bootstrap)
        self._ask("stock", 1, 60)

    def sees(self, port: int) -> bool:
        outcomes = self._ask("stock", 2, 10)
        self._failures += sum(not outcome.isdigit() for outcome in outcomes)
        return outcomes == [str(port)] * 2

    def failures(self) -> int:
        return self._failures


class Prometheus(Client):
    """The real Prometheus with HTTP service discovery."""

    def start(self, token_file: Path) -> None:
        discovery = {
            "url": f"https://{NAME}:{HTTP_PORT}/prometheus/sd?service=stock",
            "refresh_interval": "3s",
            "tls_config": {"ca_file": str(CA)},
            "authorization": {"type": "Bearer", "credentials_file": str(token_file)},
        }
        job = {"job_name": "stock", "scrape_interval": "1h", "http_sd_configs": [discovery]}
        (config := WORK / "prometheus.yml").write_text(json.dumps({"scrape_configs": [job]}))
        options = [f"--config.file={config}", f"--storage.tsdb.path={WORK}/prometheus"]
        Process(self.name, self.host.command("prometheus", *options), {})

    def sees(self, port: int) -> bool:
        return re.findall(r'"__address__":"([^"]*)"', self._get("/api/v1/targets")) == [f"{CONTROLLER}:{port}"]

    def failures(self) -> int:
        return int(re.findall(r"^prometheus_sd_http_failures_total (\d+)", self._get("/metrics"), re.M)[0])

    def _get(self, path: str) -> str:
        try:
            with urlopen(f"http://{self.host.ip}:9090{path}", timeout=10) as response:
                return str(response.read().decode())
        except OSError:
            return ""  # still starting


def connection_options(token_file: Path) -> list[object]:
    return ["--address", f"{NAME}:{GRPC_PORT}", "--ca", CA, "--token-file", token_file]


def interop_program(program: str, main: str, *flags: str) -> list[object]:
    return [*JAVA, *flags, f"@{INTEROP / program}/arguments", f"interop.{main}"]


def prepare() -> None:
    """Creates the trust store of the Java clients, and starts the gRPC servers that the xDS client calls."""
    store = ["-keystore", TRUST_STORE, "-storepass", "changeit"]
    execute("keytool", "-J-XX:TieredStopAtLevel=1", "-importcert", "-noprompt", "-file", CA, *store)
    Process("backends", [*interop_program("grpc-xds", "XdsBackends"), *BACKEND_PORTS], {})
