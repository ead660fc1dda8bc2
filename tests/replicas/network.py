"""Hosts in network namespaces of their own. A bridge connects them to this process, at CONTROLLER."""

import contextlib
import itertools
import os
import time
from collections.abc import Iterable, Iterator

from harness import WORK, Process, eventually, execute

CONTROLLER = "10.77.0.1"
GRPC_PORT, HTTP_PORT = 7400, 7500  # of the load balancers
BALANCER_IPS = ["10.77.0.2", "10.77.0.3"]
NAME = "registry.test"  # resolves to BALANCER_IPS, always in that order
BALANCER_NAMES = [f"b1.{NAME}", f"b2.{NAME}"]
_client_numbers = itertools.count(100)


def set_up() -> None:
    assert not execute("ip", "link", "show", "up"), "this is not a new network namespace; use tests/replicas/run"
    _ip([], "link set lo up", "link add hosts up type bridge", f"address add {CONTROLLER}/24 dev hosts")
    names = [("127.0.0.1", "localhost"), ("127.0.0.1", os.uname().nodename)]
    names += [*zip(BALANCER_IPS, BALANCER_NAMES, strict=True), *((ip, NAME) for ip in BALANCER_IPS)]
    files = {"hosts": "".join(f"{ip} {name}\n" for ip, name in names), "host.conf": "multi on\n"}
    for name, text in files.items():
        (WORK / name).write_text(text)
        execute("mount", "--bind", WORK / name, f"/etc/{name}")


class Host:
    """A machine with one address and its own firewall."""

    def __init__(self, ip: str = "") -> None:
        self.ip = ip or f"10.77.0.{next(_client_numbers)}"
        holder = Process("hosts", ["unshare", "--net", "sleep", "infinity"], {}).pid
        eventually(lambda: os.readlink(f"/proc/{holder}/ns/net") != os.readlink("/proc/self/ns/net"))
        self._enter: list[object] = ["nsenter", "--target", holder, "--net"]
        _ip([], f"link add host{holder} up master hosts type veth peer name eth0 netns {holder}")
        _ip(self._enter, "link set lo up", "link set eth0 up", f"address add {self.ip}/24 dev eth0")

    def command(self, *command: object) -> list[object]:
        """Returns a command that runs the given one on this host."""
        return [*self._enter, *command]

    def count_connections(self, name: str, ips: Iterable[str]) -> None:
        """Starts to count the attempts to connect to these addresses."""
        self._add_table(name, "output", f"ip daddr {_set(ips)} tcp flags syn counter")

    def attempts(self, name: str) -> int:
        return int(execute(*self.command("nft", "list", "table", name)).split("packets")[1].split()[0])

    def connections(self, ports: Iterable[int]) -> set[str]:
        """Returns the remote addresses of the connections to these ports, without short ones such as health checks."""
        condition = " or ".join(f"sport = :{port}" for port in ports)

        def read() -> set[str]:
            lines = execute(*self.command("ss", "-Htn", "state", "established", condition)).splitlines()
            return {line.split()[3].replace("[::ffff:", "").replace("]", "") for line in lines}

        first = read()
        time.sleep(0.3)
        return first & read()

    def dropping(self, ips: Iterable[str]) -> contextlib.AbstractContextManager[None]:
        """Silently drops all packets from and to these addresses."""
        addresses = _set(ips)
        return self._rules(input=f"ip saddr {addresses} drop", output=f"ip daddr {addresses} drop")

    def refusing(self, ips: Iterable[str]) -> contextlib.AbstractContextManager[None]:
        """Resets new and open connections from these addresses."""
        return self._rules(input=f"ip saddr {_set(ips)} meta l4proto tcp reject with tcp reset")

    @contextlib.contextmanager
    def _rules(self, **rules: str) -> Iterator[None]:
        for hook, rule in rules.items():
            self._add_table("fault", hook, rule)
        try:
            yield
        finally:
            execute(*self.command("nft", "delete table fault"))

    def _add_table(self, name: str, hook: str, rule: str) -> None:
        chain = f"chain {hook} {{ type filter hook {hook} priority 0; {rule}; }}"
        execute(*self.command("nft", f"table {name} {{ {chain}; }}"))


def _set(ips: Iterable[str]) -> str:
    return f"{{ {', '.join(ips)} }}"


def _ip(prefix: list[object], *commands: str) -> None:
    for command in commands:
        execute(*prefix, "ip", *command.split())
