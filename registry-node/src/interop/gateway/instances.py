"""The service "payments": one process for each instance, on its own address and with a lease of the default TTL."""
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from subprocess import PIPE
from threading import Thread

from stage import FAILURES, HERE, Cluster, call, expect, launch, say

SERVICE = "payments"
PORT = 9000
ARRIVALS = Path("arrivals")
RENEWAL_SECONDS = 2


class Node(Cluster):
    """One node with default settings, with DNS and xDS enabled."""

    HOSTS = {"n1": "127.0.0.1"}
    ADDRESS = "127.0.0.1:7401"

    def __init__(self) -> None:
        super().__init__({name: {"enabled": name in ("dns", "xds")} for name in ("consul", "dns", "eureka", "xds")})


class Instances:
    """Starts, registers and breaks instances, which are named by their hosts. A thread renews the running ones."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self.unused = (f"10.0.0.{number}" for number in range(11, 255))
        self.running: dict[str, subprocess.Popen] = {}
        self.leases: dict[str, str] = {}
        self.silenced: set[str] = set()
        Thread(target=self.keep_renewing, daemon=True).start()

    def keep_renewing(self) -> None:
        while True:
            time.sleep(RENEWAL_SECONDS)
            alive = self.running.copy().keys() - self.silenced
            leases = [lease for host, lease in self.leases.copy().items() if host in alive]
            with suppress(*FAILURES):  # one situation kills the node
                call(f"http://{Node.HOSTS['n1']}:{Node.HTTP_PORT}/v1/leases:renew", "POST", {"lease_ids": leases})

    def start(self, *hosts: str) -> None:
        program = [sys.executable, "-S", HERE / "drivers/http_instance.py"]
        started = {host: launch("instances", *program, host, str(PORT), ARRIVALS, stdout=PIPE) for host in hosts}
        for host, process in started.items():
            with process.stdout:
                expect(f"the first line of {host}", process.stdout.readline(), b"listening\n")
        self.running |= started

    def add(self, count: int, scheme: str = "http") -> list[str]:
        """Starts and registers instances on hosts that no gateway has seen."""
        hosts = [next(self.unused) for _ in range(count)]
        self.start(*hosts)
        for host in hosts:
            instance = {"key": {"instance_id": host}, "endpoints": [{"uri": f"{scheme}://{host}:{PORT}"}]}
            self.leases[host] = self.node.rest(SERVICE, "", "POST", {"instance": instance})["lease_id"]
        return hosts

    def drain(self, *hosts: str) -> None:
        for host in hosts:
            self.node.rest(SERVICE, f"/{host}", "PATCH", {"status": "draining"})

    def kill(self, *hosts: str) -> None:
        killed = [self.running.pop(host) for host in hosts]
        for process in killed:
            process.kill()
        for process in killed:
            process.wait()

    def remove(self, *hosts: str) -> None:
        """Stops and deregisters instances, unless that has happened already."""
        self.kill(*(host for host in hosts if host in self.running))
        for host in hosts:
            del self.leases[host]
            if f"{host}:{PORT}" in self.node.instances(SERVICE):
                self.node.rest(SERVICE, f"/{host}", "DELETE")

    @contextmanager
    def silent(self, host: str) -> Iterator[None]:
        """Drops all packets to and from a host, as after a power cut."""
        rules = f"ip daddr {host} drop; ip saddr {host} drop"
        table = f"table ip silent {{ chain in {{ type filter hook input priority 0; {rules}; }}; }}"
        subprocess.run(["nft", table], check=True)
        self.silenced = {host}
        yield
        self.kill(host)
        self.silenced = set()
        subprocess.run(["nft", "delete table ip silent"], check=True)

    def expect_in_dns(self, *hosts: str) -> None:
        """Asks two independent DNS clients. Ten SRV records exceed 512 bytes, so that query uses TCP."""
        for program in ("dig", "kdig"):
            addresses = query(program, "+edns", f"{SERVICE.title()}.service.consul", "A")
            expect(f"the addresses that {program} finds", addresses, sorted(hosts))
            records = query(program, "+tcp", f"_{SERVICE}._tcp.service.consul", "SRV")
            names = [bytes(map(int, host.split("."))).hex() for host in hosts]
            expected = sorted(f"1 100 {PORT} {name}.addr.dc1.consul." for name in names)
            expect(f"the SRV records that {program} finds", records, expected)
        say(f"dig and kdig find {len(hosts)} instances")


def query(program: str, *arguments: str) -> list[str]:
    command = [program, f"@{Node.HOSTS['n1']}", "-p", "8600", "+short", "+timeout=30", *arguments]
    lines = subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()
    return sorted(line for line in lines if line)


def arrivals() -> Counter[str]:
    """Returns how often each call has reached an instance."""
    return Counter(ARRIVALS.read_text().split())
