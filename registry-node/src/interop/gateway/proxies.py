"""Runs Envoy with its bootstrap file, and every gateway file of cluster-config/proxies. Only ports are changed."""
import os
import re
import socket
import subprocess
from abc import ABC, abstractmethod
from pathlib import Path

import envoy_process
from stage import CHECKOUT, expect, launch, soon

from gateway.instances import SERVICE, Node

ENVOY_PORT = 10000
ENVOY_ADMIN_PORT = 9901
FIRST_PORT = 8081

# What the main file of an installation provides.
NGINX_MAIN = """daemon off; user root; pid {name}.pid; error_log stderr; events {{ worker_connections 4096; }}
http {{
    access_log off;
    client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
    include {file};
}}
"""


class Gateway(ABC):
    """A proxy that forwards the requests for the path `prefix` on its port to the service."""

    name: str
    port: int
    prefix = ""

    @abstractmethod
    def start(self) -> None:
        """Returns once the proxy has loaded its configuration, whether or not the registry is running."""

    @abstractmethod
    def stop(self) -> None: ...

    @abstractmethod
    def version(self) -> str: ...


class EnvoyGateway(Gateway):
    name = "Envoy"
    port = ENVOY_PORT

    def __init__(self) -> None:
        self.config = envoy_process.bootstrap(f"--address={Node.ADDRESS}")

    def start(self) -> None:
        self.envoy = envoy_process.Envoy("envoy", self.config, ENVOY_ADMIN_PORT)
        soon(self.envoy.state)

    def stop(self) -> None:
        self.envoy.expect_no_rejection()
        self.envoy.stop()

    def version(self) -> str:
        return f"Envoy {printed_version(str(envoy_process.PROGRAM), '--version')}"


class ExampleGateway(Gateway):
    """nginx, HAProxy or Caddy with an example template, which `registryctl template` renders beside it."""

    def __init__(self, example: Path, port: int) -> None:
        self.port = port
        self.proxy = next(each for each in ("nginx", "HAProxy", "Caddy") if each.lower() in example.name.lower())
        self.program = self.proxy.lower()
        self.name, self.stem = self.proxy, self.program
        if example.name.startswith("gateway-all-"):
            self.name, self.stem, self.prefix = f"{self.proxy}, all services", f"{self.program}-all", f"/{SERVICE}"
        self.copy = Path(example.name).resolve()
        self.copy.write_text(example.read_text().replace("8080", str(port)))
        self.file = self.copy.with_suffix("")
        self.processes: list[subprocess.Popen] = []

    def commands(self) -> tuple[list[str], str]:
        """Returns the command that runs the proxy and the one that reloads it, as in the systemd unit of each."""
        pid = f"{self.stem}.pid"
        if self.program == "nginx":
            main = Path(f"{self.stem}.main").resolve()
            main.write_text(NGINX_MAIN.format(name=self.stem, file=f'"{self.file}"'))
            return ["nginx", "-p", str(Path.cwd()), "-e", "stderr", "-c", str(main)], f"kill -HUP $(cat {pid})"
        if self.program == "haproxy":
            return ["haproxy", "-W", "-p", pid, "-f", self.file.name], f"kill -USR2 $(cat {pid})"
        options = ["--adapter", "caddyfile", "--config", self.file.name]
        return ["caddy", "run", *options], f"caddy reload {' '.join(options)}"

    def start(self) -> None:
        run, reload = self.commands()
        rendered = Path(f"{self.stem}.rendered")
        # The proxy does not run yet when the first file is written.
        reload = f"if [ -e {rendered} ]; then {reload}; else touch {rendered}; fi"
        template = [CHECKOUT / "registry-cli/bin/registryctl", "template", f"{self.copy.name}:{self.file.name}"]
        options = ["--address", Node.ADDRESS, "--reload", reload]
        self.processes.append(launch(f"{self.stem}-registryctl", *template, *options, env=environment()))
        soon(lambda: expect(f"{self.file.name} is rendered", rendered.exists(), True))
        self.processes.append(launch(self.stem, *run, env=environment()))
        soon(self.expect_listening)

    def expect_listening(self) -> None:
        self.expect_running()
        socket.create_connection(("127.0.0.1", self.port)).close()

    def expect_running(self) -> None:
        for process in self.processes:
            if process.poll() is not None:
                raise RuntimeError(f"{process.args!r} has exited with status {process.returncode}")

    def stop(self) -> None:
        self.expect_running()
        while self.processes:
            process = self.processes.pop(0)
            process.terminate()
            process.wait()

    def version(self) -> str:
        return f"{self.proxy} {printed_version(self.program, 'version' if self.program == 'caddy' else '-v')}"


def environment() -> dict[str, str]:
    """Keeps the files that Caddy saves out of the user's home directory."""
    return os.environ | {"XDG_CONFIG_HOME": str(Path.cwd()), "XDG_DATA_HOME": str(Path.cwd())}


def printed_version(*command: str) -> str:
    printed = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
    return re.findall(r"\d+\.\d+\.\d+", printed)[0]


def all_gateways() -> list[Gateway]:
    # As gateway.Caddyfile.mustache prescribes. The setting belongs to the network namespace of this test.
    Path("/proc/sys/net/ipv4/tcp_migrate_req").write_text("1")
    files = sorted((CHECKOUT / "cluster-config/proxies").glob("gateway*"))
    examples = [ExampleGateway(file, port) for port, file in enumerate(files, FIRST_PORT)]
    return [EnvoyGateway(), *sorted(examples, key=lambda each: (each.prefix, each.program))]
