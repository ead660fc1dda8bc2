"""Counts and cuts the connections of single processes. The firewall tells them apart by their group ids."""

from __future__ import annotations

import contextlib
import itertools
from collections.abc import Iterable, Iterator

from harness import execute

GRPC_PORT, HTTP_PORT = 7400, 7500  # of the load balancer
_group_ids = itertools.count(61000)


def set_up() -> None:
    assert not execute("ip", "link", "show", "up"), "this is not a new network namespace; use .ci/replicas/run"
    execute("ip", "link", "set", "lo", "up")


class Group:
    """The outgoing connections of the processes that run with the group id `id`."""

    def __init__(self) -> None:
        self.id = next(_group_ids)
        self._chain = f"group-{self.id}"
        _iptables(f"-N {self._chain}")
        _iptables(f"-A OUTPUT -p tcp --syn -m owner --gid-owner {self.id} -j {self._chain}")
        _iptables(f"-A {self._chain} -p tcp -m multiport --dports {GRPC_PORT},{HTTP_PORT} -j RETURN")
        _iptables(f"-A {self._chain} -j CONNMARK --set-mark {self.id}")

    def attempts_at_balancer(self) -> int:
        return self._packets(rule=1)

    def attempts_elsewhere(self) -> int:
        return self._packets(rule=2)

    @contextlib.contextmanager
    def cut_off(self) -> Iterator[None]:
        """Drops the packets of both directions. Incoming connections still work."""
        rule = f"INPUT -m connmark --mark {self.id} -j DROP"
        _iptables(f"-A {rule}")
        try:
            yield
        finally:
            _iptables(f"-D {rule}")

    def _packets(self, rule: int) -> int:
        return int(_iptables(f"-nvxL {self._chain} {rule}").split()[0])


def connections_to(ports: Iterable[int]) -> set[str]:
    """Returns the source addresses of the open connections."""
    condition = " or ".join(f"dport = :{port}" for port in ports)
    return {line.split()[2] for line in execute("ss", "-Htn", "state", "established", condition).splitlines()}


def _iptables(arguments: str) -> str:
    return str(execute("iptables", "--wait", *arguments.split()))
