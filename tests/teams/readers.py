"""The programs of a team, and every way in which it can look up the service "web" of a namespace."""

import json
import re
import ssl
import subprocess
from collections.abc import Callable
from functools import partial
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from clients import interop_program
from cluster import CA, Cluster
from harness import ENVIRONMENT, LIBRARIES, PATIENCE, WORK, Process, concurrently, execute, free_port
from sessions import CommandError, Driver, Session

HOST = "10.0.0.7"  # of all instances
LANGUAGES = ["java", "python", "node", "go"]
REGISTRANTS = ["page", *LANGUAGES, "spring", "agent"]
FIRST_PORTS = {"shop": 8080, "pay": 9080}
# The id of each instance tells its team, and so does its port.
IDS = {first + n: f"{team}-{n + 1}" for team, first in FIRST_PORTS.items() for n in range(len(REGISTRANTS))}
AGENT_SECRET = WORK / "agent.secret"
CONSUL_AGENT = "http://127.0.0.1:8500"

Reader = Callable[[str], object]  # takes a namespace, and returns something whose text has the ids


def ids_in(result: object) -> set[str]:
    return set(re.findall(r"\b(?:shop|pay)-\d\b", str(result)))


def ids_of(namespace: str) -> set[str]:
    return {each for each in IDS.values() if each.startswith(f"{namespace}-")}


def get(url: str, token: str = "") -> str:
    """Returns the body of the response, whatever its status."""
    headers = {"Accept": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
    tls = ssl.create_default_context(cafile=CA)
    try:
        response = urlopen(Request(url, headers=headers), timeout=PATIENCE, context=tls)
    except HTTPError as error:
        response = error
    except OSError as error:
        return repr(error)  # still starting
    with response:
        return str(response.read().decode())


def resolve(namespace: str) -> list[str]:
    records = execute("dig", "@127.0.0.1", "-p", 8600, "+short", "+tcp", f"web.service.{namespace}.ns.consul", "SRV")
    return [IDS[int(record.split()[2])] for record in records.splitlines()]


class Team:
    """Its programs get the namespace only from REGISTRY_NAMESPACE. Each one that can registers an instance of "web"."""

    def __init__(self, name: str, cluster: Cluster) -> None:
        self.name, self._cluster = name, cluster
        self.token_file = WORK / f"{name}-web.token"
        self._variables = {"REGISTRY_NAMESPACE": name, "REGISTRY_TOKEN_FILE": str(self.token_file)}
        self._processes: list[Process] = []
        self._sessions: list[Session] = []
        self.readers: dict[str, Reader] = {}

    def start(self, commands: dict[str, list[object]]) -> None:
        """Takes the command of each language's driver."""
        node = self._cluster.urls[0]
        routes = {
            "REST": node + "/v1/namespaces/{}/services/web/instances",
            "Consul": node + "/v1/health/service/web?ns={}",
            "Consul agent": CONSUL_AGENT + "/v1/health/service/web?ns={}",
            "Prometheus": node + "/prometheus/sd?namespace={}&service=web",
        }
        self.readers |= {name: partial(self.get, url) for name, url in routes.items()}
        self.readers |= {"registryctl": self._discover, "template": self._render}
        starts = [partial(self._start_library, language, command) for language, command in commands.items()]
        concurrently(lambda start: start(), [*starts, self._start_spring, self._start_agent, self._start_xds])

    def stop(self) -> None:
        for session in self._sessions:
            session("close")
        for process in self._processes:
            process.terminate()
        for process in self._processes:
            process.wait(PATIENCE)

    def get(self, url: str, namespace: str = "") -> str:
        return get(url.format(namespace), self.token_file.read_text().strip())

    def _service(self, namespace: str) -> str:
        return "web" if namespace == self.name else f"{namespace}/web"

    def _instance(self, registrant: str) -> tuple[str, int]:
        port = FIRST_PORTS[self.name] + REGISTRANTS.index(registrant)
        return IDS[port], port

    def _launch(self, name: str, *command: object, **options: int) -> Process:
        self._processes.append(process := Process(f"{self.name}-{name}", command, self._variables, **options))
        return process

    def _registryctl(self, *arguments: str) -> str:
        variables = ENVIRONMENT | self._variables
        done = subprocess.run(["registryctl", *arguments], env=variables, capture_output=True, text=True, timeout=120)
        return done.stdout + done.stderr

    def _discover(self, namespace: str) -> str:
        return self._registryctl("discover", self._service(namespace))

    def _render(self, namespace: str) -> str:
        source, target = (WORK / f"{self.name}-{namespace}.{suffix}" for suffix in ("mustache", "rendered"))
        source.write_text("{{#service " + self._service(namespace) + "}}{{id}} {{/service}}")
        target.write_text("")
        return self._registryctl("template", "--once", f"{source}:{target}") + target.read_text()

    def _start_library(self, language: str, command: list[object]) -> None:
        """Opens a view of each team's service at once, so that a later grant must reach a running client."""

        def look_up(namespace: str) -> object:
            try:
                return sessions[namespace]("lookup", service=self._service(namespace))
            except CommandError as error:
                return error

        variables = ENVIRONMENT | self._variables | {"PYTHONPATH": str(LIBRARIES / "python")}
        driver = Driver(f"{self.name}-{language}", command, env=variables)
        connection = {"urls": self._cluster.urls, "addresses": self._cluster.addresses, "ca_file": CA}
        sessions = {each: Session(driver, **connection, token_file=self.token_file) for each in FIRST_PORTS}
        self._sessions += sessions.values()
        instance, port = self._instance(language)
        sessions[self.name].register(service="web", id=instance, uri=f"http://{HOST}:{port}")
        for namespace, session in sessions.items():
            session("watch", service=self._service(namespace))
        self.readers[f"{language} lookup"] = look_up
        self.readers[f"{language} view"] = lambda namespace: sessions[namespace]("instances")

    def _start_spring(self) -> None:
        (instance, port), server = self._instance("spring"), free_port()
        settings = {"addresses": self._cluster.addresses[0], "ca": CA, "token-file": self.token_file}
        settings |= {"instance.id": instance, "instance.host": HOST, "instance.port": port}
        options = [f"--serviceregistry.{name}={value}" for name, value in settings.items()]
        options += ["--spring.application.name=web", f"--server.port={server}"]
        self._launch("spring", *interop_program("teams", "TeamService"), *options)
        url = f"http://127.0.0.1:{server}/instances?service="
        self.readers["Spring"] = lambda namespace: get(url + self._service(namespace))

    def _start_agent(self) -> None:
        (instance, port), api = self._instance("agent"), free_port()
        definition = {"service": "web", "id": instance, "endpoint": f"http://{HOST}:{port}"}
        (file := WORK / f"{self.name}.yaml").write_text(json.dumps({"services": [definition]}))
        options = ["--config", file, "--api-port", api, "--api-token-file", AGENT_SECRET]
        self._launch("agent", "registryctl", "agent", *options)

        def read(namespace: str) -> str:
            query = "" if namespace == self.name else f"?namespace={namespace}"
            return get(f"http://127.0.0.1:{api}/v1/services/web{query}", AGENT_SECRET.read_text())

        self.readers["agent"] = read

    def _start_xds(self) -> None:
        """Calls the instances with grpc-java. Each responds with its port."""

        def call(namespace: str) -> list[str]:
            assert client.stdin and client.stdout
            target = "web" if namespace == self.name else f"web~ns={namespace}"
            client.stdin.write(f"{target} {3 * len(REGISTRANTS)} 30\n".encode())
            client.stdin.flush()
            return [IDS[int(word)] if word.isdigit() else word for word in client.stdout.readline().decode().split()]

        options = ["--client", "java", "--token-file", self.token_file, "--out", file := WORK / f"{self.name}-xds.json"]
        execute("registryctl", "xds", "bootstrap", *options, **self._variables)
        # grpc-java verifies the registry with the JVM's trust store.
        roots = WORK / f"{self.name}-roots.p12"
        execute("keytool", "-importcert", "-noprompt", "-file", CA, "-keystore", roots, "-storepass", "changeit")
        trust = [f"-Djavax.net.ssl.trustStore={roots}", "-Djavax.net.ssl.trustStorePassword=changeit"]
        command = interop_program("grpc-xds", "XdsClient", f"-Dio.grpc.xds.bootstrap={file}", *trust)
        client = self._launch("xds", *command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.readers["xDS"] = call
