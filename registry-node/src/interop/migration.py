"""Follows the guide's migration from Consul, and then its rollback, with the commands that the manual prints.

Consul has a server and two hosts with agents. Each host has a resolver that at first asks its local agent. The
resolvers and a real Prometheus must never miss an instance, although three of the four services have only one.
Consul's ACLs protect its keys, and the registry, which has no access control, must not weaken them.

At the end, one agent is replaced without the overlap that the guide asks for. That measures the gap which the overlap
avoids, and shows that the readers notice a loss.

Debian's Prometheus lacks the Consul discovery; `.ci/run migration` installs one that has it.
"""
import itertools
import json
import os
import shutil
import signal
import time
from collections.abc import Callable
from pathlib import Path

from migration_hosts import (
    CONSUL_SERVER,
    MASTER_TOKEN,
    Host,
    call_consul,
    connect_hosts,
    printed,
    protect_keys,
    start_consul_server,
)
from migration_readers import Prometheus, Reader, Resolver
from stage import PATIENCE_SECONDS, Cluster, call, expect, perform, say, soon

H1, H2 = "10.0.1.11", "10.0.1.12"
CONSUL, REGISTRY = f"{CONSUL_SERVER}:8500", f"{Cluster.HOSTS['n1']}:8500"
ON_AGENTS = [("web", H1, 8080), ("web", H2, 8080), ("db", H1, 5432)]
INSTANCES = [*ON_AGENTS, ("node-exporter", H1, 9100), ("billing-db", H2, 3306)]
RECORDS = {f"{service}.service.consul {host}" for service, host, _ in INSTANCES}
TARGETS = {f"all {host}:{port}" for _, host, port in INSTANCES} | {f"rack {host}:{port}" for _, host, port in ON_AGENTS}
# Prometheus applies changes of its targets every five seconds.
PROMETHEUS_SECONDS = 7

WEB = {"name": "web", "port": 8080, "check": {"http": "http://localhost:8080/", "interval": "2s"}}
DB = {"name": "db", "port": 5432, "check": {"tcp": "localhost:5432", "interval": "2s"}}
SLOW_NODE_CHECK = {"name": "disk", "args": ["sleep", "1"], "interval": "5s"}
EXPORTER = {
    "Name": "node-exporter",
    "Port": 9100,
    "Check": {"HTTP": "http://localhost:9100/private", "Header": {"X-Key": ["k"]}, "Interval": "2s"},
}
EXTERNAL = {
    "Node": "billing",
    "Address": H2,
    "Service": {"Service": "billing-db", "Port": 3306},
    "Check": {
        "Name": "mysql",
        "ServiceID": "billing-db",
        "Status": "passing",
        "Definition": {"TCP": f"{H2}:3306", "Interval": "2s"},
    },
}

# On an overloaded machine, the restart of an agent takes longer than the default TTL.
LONG_TTL = f" --consul-ttl {PATIENCE_SECONDS}s"
AGENT_BESIDE = printed("consul-agent.md", "registryctl agent .* --consul-port 0") + LONG_TTL
AGENT = printed("consul-agent.md", "registryctl agent --address .* --allow-ignored addresses.dns") + LONG_TTL
LEAVE = printed("consul-agent.md", "consul .*")


def settings(bridge: bool) -> dict[str, object]:
    url = f"http://:{MASTER_TOKEN}@{CONSUL}"
    consul = {"enabled": True, "port": 8500, "datacenter": "dc1"} | ({"bridge": url} if bridge else {})
    return {"consul": consul, "dns": {"enabled": True}}


def await_passing(server: str, service: str, nodes: list[str]) -> None:
    """Waits until exactly these Consul nodes have a passing instance of the service."""

    def passing() -> list[str]:
        entries = json.loads(call(f"http://{server}/v1/health/service/{service}?passing"))
        return sorted(entry["Node"]["Node"] for entry in entries)

    soon(lambda: expect(f"the nodes of {service} at {server}", passing(), sorted(nodes)))


def copy_of(node: str) -> str:
    return f"registry-{Cluster.ID}-{node}"


class Migration:
    """The installation. Each public method is one step of the guide."""

    def __init__(self) -> None:
        connect_hosts()
        self.server = start_consul_server()
        self._app_token = protect_keys()
        self.h1 = Host("h1", H1, [8080, 5432, 9100], {"services": [WEB, DB], "check": SLOW_NODE_CHECK})
        self.h2 = Host("h2", H2, [8080, 3306], {"services": [WEB]})
        self.services = {self.h1: ["web", "db"], self.h2: ["web"]}
        await_passing(CONSUL, "web", ["h1", "h2"])
        self._register_with_curl()
        self._ports = itertools.count(9090)
        self.resolvers = [Resolver(f"the resolver of {host.name}", RECORDS, [host.address]) for host in self.services]
        self.prometheus = self._start_prometheus(CONSUL, TARGETS | {f"rack {H1}:9100"})
        self.prometheus.expected = TARGETS  # as the guide says, an exported entry loses its node metadata

    def readers(self) -> list[Reader]:
        return [*self.resolvers, self.prometheus]

    def start_the_bridge(self) -> None:
        self.cluster = Cluster(settings(bridge=True))
        self.cluster.await_ready()
        self._await_bridge(0)
        self._check_forwarded_keys()

    def move_the_readers(self) -> None:
        self._move_readers(list(Cluster.HOSTS.values()), REGISTRY, TARGETS | {f"rack {H1}:9100"})

    def export_the_entries(self) -> None:
        say(self.h1.run(printed("migrate.md", "registryctl export .*")).strip())
        self.h1.run(printed("migrate.md", "registryctl apply -f consul-entries"))
        await_passing(REGISTRY, "node-exporter", ["h1", H1])
        await_passing(REGISTRY, "billing-db", ["billing", H2])
        self.h1.put("agent/service/deregister/node-exporter")
        self.h1.put("catalog/deregister", {"Node": "billing"})
        await_passing(REGISTRY, "node-exporter", [H1])
        await_passing(REGISTRY, "billing-db", [H2])

    def replace_the_agents(self) -> None:
        validate = printed("consul-agent.md", "registryctl agent .* --validate")
        expect("validation warns of DNS", "answers no DNS queries" in self.h1.run(validate, status=2), True)
        unprepared = AGENT_BESIDE.replace("--allow-ignored addresses.dns", "")
        expect("a start fails too", "answers no DNS queries" in self.h1.run(unprepared, status=2), True)
        for host, services in self.services.items():
            host.run(f"{validate} --allow-ignored addresses.dns")
            host.start_agent(AGENT_BESIDE)
            for service in services:
                host.await_agent_log(f"Took over service {service} from Consul")
            host.run(LEAVE)
            host.consul.wait(PATIENCE_SECONDS)
            stopped = time.monotonic()
            host.stop_agent(signal.SIGUSR1)
            host.start_agent(AGENT)
            say(f"{host.name}: localhost:8500 was closed for {time.monotonic() - stopped:.1f} s")
            host.await_agent_log("is registered")
            expect("the agent lists web", '"web"' in host.run("curl -sSf 127.0.0.1:8500/v1/agent/services"), True)
            read = "curl -s -o /dev/null -w %{http_code} 127.0.0.1:8500/v1/kv/password"
            expect("a key through the agent without a token", host.run(read), "403")
            expect("a key through the agent with a token", host.run(f"{read}?token={self._app_token}"), "200")

    def retire_consul(self) -> None:
        await_passing(CONSUL, "web", [copy_of("h1"), copy_of("h2")])
        self._restart_nodes(bridge=False)
        self.server.terminate()
        self.server.wait(PATIENCE_SECONDS)

    def restore_the_bridge(self) -> None:
        self.server = start_consul_server()
        await_passing(CONSUL, "consul", ["consul-1"])
        earlier = self._completed_copies()
        self._restart_nodes(bridge=True)
        self._await_bridge(earlier)

    def move_the_readers_back(self) -> None:
        self._move_readers([CONSUL_SERVER], CONSUL, TARGETS)

    def bring_back_the_agents(self) -> None:
        for host, services in self.services.items():
            host.stop_agent(signal.SIGUSR1)
            host.start_agent(AGENT_BESIDE)
            host.start_consul()
            for service in services:
                others = ["h1" if host is self.h2 else copy_of("h2")] if service == "web" else []
                await_passing(CONSUL, service, [host.name, copy_of(host.name), *others])
            host.stop_agent(signal.SIGTERM)
        await_passing(CONSUL, "web", ["h1", "h2"])

    def register_the_entries_again(self) -> None:
        self._register_with_curl()
        await_passing(CONSUL, "node-exporter", ["h1", copy_of(H1)])
        await_passing(CONSUL, "billing-db", ["billing", copy_of(H2)])
        Path("consul-entries/services.yaml").unlink()
        self.h1.run(printed("migrate.md", "registryctl apply .* --prune .*"))
        await_passing(CONSUL, "node-exporter", ["h1"])
        await_passing(CONSUL, "billing-db", ["billing"])

    def _check_forwarded_keys(self) -> None:
        key, token = "kv/password?raw", self._app_token
        expect("a write with a Consul token", call_consul(key, "PUT", "s3cret", token, at=REGISTRY)[0], 200)
        for server in (CONSUL, REGISTRY):
            expect(f"a read without a token at {server}", call_consul(key, at=server)[0], 403)
            expect(f"a write without a token at {server}", call_consul(key, "PUT", "changed", at=server)[0], 403)
            expect(f"a read with a token at {server}", call_consul(key, token=token, at=server), (200, "s3cret"))

    def _register_with_curl(self) -> None:
        self.h1.put("agent/service/register", EXPORTER)
        self.h1.put("catalog/register", EXTERNAL)

    def _completed_copies(self) -> int:
        logs = "".join(Path(f"{node}.log").read_text() for node in Cluster.HOSTS)
        return logs.count("The bridge to Consul has copied both catalogs")

    def _await_bridge(self, earlier: int) -> None:
        soon(lambda: expect("the bridge has copied both catalogs", self._completed_copies() > earlier, True))

    def _restart_nodes(self, bridge: bool) -> None:
        self.cluster.settings = settings(bridge)
        for node in Cluster.HOSTS:
            self.cluster.running[node].terminate()
            self.cluster.running[node].wait(PATIENCE_SECONDS)
            self.cluster.start(node)
            self.cluster.await_ready()

    def _start_prometheus(self, consul: str, targets: set[str]) -> Prometheus:
        port = next(self._ports)
        return Prometheus(f"prometheus-{port}", targets, consul, port)

    def _move_readers(self, dns: list[str], consul: str, targets: set[str]) -> None:
        """Starts a second Prometheus, because one that reloads may drop its targets for a moment by itself."""
        for resolver in self.resolvers:
            resolver.servers = dns
        previous, self.prometheus = self.prometheus, self._start_prometheus(consul, targets)
        self.prometheus.expected = TARGETS
        previous.require_no_loss()
        previous.stop()


def measure_replacement_without_overlap(host: Host) -> None:
    resolver = Resolver("the last resolver", {f"db.service.consul {H1}"}, list(Cluster.HOSTS.values()))
    host.run(LEAVE)
    host.consul.wait(PATIENCE_SECONDS)
    host.start_agent(AGENT)
    host.await_agent_log("is registered")
    soon(lambda: expect("db resolves", resolver.look(), resolver.expected))
    resolver.stop()
    expect("the resolver noticed the gap", bool(resolver.losses), True)
    say(f"without the overlap, db did not resolve for {resolver.losses[-1][0] - resolver.losses[0][0]:.1f} s")


def trial() -> None:
    if not all(shutil.which(program) for program in ("consul", "prometheus", "curl", "nsenter")):
        say("Migration: SKIPPED, consul, prometheus, curl or nsenter is not installed")
        return
    migration = Migration()
    steps: list[Callable[[], None]] = [
        migration.start_the_bridge,
        migration.move_the_readers,
        migration.export_the_entries,
        migration.replace_the_agents,
        migration.retire_consul,
        migration.restore_the_bridge,
        migration.move_the_readers_back,
        migration.bring_back_the_agents,
        migration.register_the_entries_again,
    ]
    for step in steps:
        step()
        time.sleep(PROMETHEUS_SECONDS)
        for reader in migration.readers():
            reader.require_no_loss()
        say(f"{step.__name__.replace('_', ' ')}: no reader missed an instance")
    for reader in migration.readers():
        reader.stop()
    say(f"{sum(resolver.polls for resolver in migration.resolvers)} rounds of DNS lookups found every instance")
    measure_replacement_without_overlap(migration.h1)
    say(f"the load average is {os.getloadavg()[0]:.1f} on {os.cpu_count()} processors")


if __name__ == "__main__":
    perform(trial)
