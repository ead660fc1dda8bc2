"""Runs a Consul cluster and a registry cluster for the same hosts.

Each has two servers, so that one kill costs the quorum. A host without an agent has a Consul client agent in its place,
and the hosts that share one address have one together.
"""
import hashlib
import json
import signal
import subprocess
import uuid
from pathlib import Path
from typing import Any

from stage import CHECKOUT, Cluster, expect, launch, say, soon

from comparison.wire import Api, Caller

SERVERS = {"n1": "10.0.0.1", "n2": "10.0.0.2"}
AGENTS = {"agent-1": "10.0.0.21", "agent-2": "10.0.0.22"}
DIRECT, SHARED = "direct", "shared"
ADDRESSES = SERVERS | AGENTS | {DIRECT: "10.0.0.23", SHARED: "10.0.0.24"}
AGENT_PORTS = {"agent-1": 8501, "agent-2": 8502}
DNS_PORTS = 8600, 53  # of Consul, and of the registry
NODE = SERVERS["n1"], Cluster.HTTP_PORT


def consul_at(node: str) -> Api:
    return Api(ADDRESSES[node], 8500)


CALLERS = {
    **{node: [Caller(node, consul_at(node), Api("127.0.0.1", port))] for node, port in AGENT_PORTS.items()},
    DIRECT: [
        Caller(DIRECT, consul_at(DIRECT), Api(*NODE, source=ADDRESSES[DIRECT], headers=(("X-Registry-Node", DIRECT),)))
    ],
    SHARED: [Caller(SHARED, consul_at(SHARED), Api(*NODE, source=host)) for host in ("10.0.0.25", "10.0.0.26")],
}
OPERATOR = Caller("", consul_at("n1"), Api(*NODE, source="10.0.0.27"))

# The long timeouts keep a busy machine from failing a node. An output is never written on a timer.
CONSUL_SETTINGS = {
    "disable_update_check": True,
    "disable_coordinates": True,
    "leave_on_terminate": False,
    "check_update_interval": "24h",
    "retry_join": list(SERVERS.values()),
    "retry_interval": "1s",
    "ports": {"dns": DNS_PORTS[0], "serf_wan": -1},
    "limits": {"http_max_conns_per_client": 10000},
    "performance": {"rpc_hold_timeout": "200ms"},
    "gossip_lan": {"probe_interval": "10s", "probe_timeout": "5s", "suspicion_mult": 30},
    "autopilot": {"cleanup_dead_servers": False},
}
AGENT_TTL = "60s"


class TwoNodes(Cluster):
    HOSTS = SERVERS


class Systems:
    """Starts both systems. Both kinds of agent read the same files, in the folder that has the node's name."""

    def __init__(self) -> None:
        self.consuls: dict[str, subprocess.Popen[bytes]] = {}
        self.agents: dict[str, subprocess.Popen[bytes]] = {}
        consul: dict[str, Any] = {"enabled": True}
        if "shared-node-name" in (CHECKOUT / "docs/reference/configuration.md").read_text():
            consul["shared-node-name"] = SHARED
        else:
            say("this checkout has no setting for a shared address")
        self.cluster = TwoNodes({"consul": consul, "eureka": {"enabled": False}})
        Path("consul.json").write_text(json.dumps(CONSUL_SETTINGS))
        for node in ADDRESSES:
            Path(f"{node}.d").mkdir()
            self.describe(node, {"rack": node[-1]} if node in AGENTS else {})
            self.start_consul(node)
        self.cluster.await_ready()
        for node in AGENTS:
            self.start_agent(node)
        for callers in CALLERS.values():
            await_quorum(callers[0])
        # Consul's leader may overwrite a node that has just synced. The node's next full sync restores its addresses.
        soon(lambda: expect("Consul's nodes without tagged addresses", nodes_without_addresses(), []))

    def describe(self, node: str, meta: dict[str, str]) -> None:
        """Writes the settings of a node. Its id is the one that the registry would derive from its name."""
        node_id = uuid.UUID(bytes=hashlib.md5(node.encode()).digest(), version=3)
        settings = {"node_name": node, "node_id": str(node_id), "advertise_addr": ADDRESSES[node], "node_meta": meta}
        Path(f"{node}.d/node.json").write_text(json.dumps(settings))

    def start_consul(self, node: str) -> None:
        files = ["-config-file", "consul.json", "-config-dir", f"{node}.d", "-data-dir", f"consul-{node}"]
        role = ["-server", "-bootstrap-expect", str(len(SERVERS))] if node in SERVERS else []
        addresses = ["-bind", ADDRESSES[node], "-client", ADDRESSES[node]]
        self.consuls[node] = launch(f"consul-{node}", "consul", "agent", *files, *role, *addresses)

    def start_agent(self, node: str) -> None:
        command = [CHECKOUT / "registry-cli/bin/registryctl", "agent"]
        command += ["--address", ",".join(f"{host}:7401" for host in SERVERS.values())]
        command += ["--consul-config", f"{node}.d", "--consul-data-dir", f"{node}.data"]
        self.agents[node] = launch(node, *command, "--consul-port", str(AGENT_PORTS[node]), "--consul-ttl", AGENT_TTL)

    def restart_agent(self, node: str) -> None:
        """Restarts both agents of a host without leaving, and waits until each has synced with its catalog."""
        self.consuls[node].kill()  # Consul 1.7.3 sometimes logs a SIGTERM and keeps running
        self.agents[node].send_signal(signal.SIGUSR1)  # as `systemctl restart` does
        self.consuls[node].wait()
        self.agents[node].wait()
        # The removal of this service shows that the comparison has happened.
        stray = {"Node": node, "Address": ADDRESSES[node], "SkipNodeUpdate": True, "Service": {"Service": "stray"}}
        for api in OPERATOR.real, OPERATOR.ours:
            expect("registering a stray service", api.send("PUT", "catalog/register", stray).status, 200)
        self.start_consul(node)
        self.start_agent(node)
        for api in OPERATOR.real, OPERATOR.ours:
            soon(lambda api=api: expect("stray services", api.send("GET", "catalog/service/stray").body, []))
        await_quorum(CALLERS[node][0])

    def lose_quorum(self) -> None:
        self.cluster.kill("n2")
        self.consuls["n2"].kill()
        self.consuls["n2"].wait()
        for api in OPERATOR.real, OPERATOR.ours:
            soon(lambda api=api: expect("the leader", api.send("GET", "status/leader").body, ""))

    def regain_quorum(self) -> None:
        self.cluster.start("n2")
        self.start_consul("n2")
        self.cluster.await_ready()
        for callers in CALLERS.values():
            await_quorum(callers[0])
            # Consul's agent would repeat its failed writes within two minutes. Any write makes it do so at once.
            callers[0].real.send("PUT", "agent/service/deregister/nothing")
        # An agent that has read an old state from the restarted server omits writes until its next full sync.
        for node in CALLERS:
            soon(lambda node=node: expect_synced(node))


def expect_synced(node: str) -> None:
    """Expects Consul's catalog to have the services, checks and statuses of one of its agents."""
    agent, catalog = consul_at(node), OPERATOR.real
    services = catalog.send("GET", f"catalog/node/{node}").body["Services"]
    expect(f"Consul's services on {node}", sorted(services), sorted(agent.send("GET", "agent/services").body))
    checks = {check["CheckID"]: check["Status"] for check in catalog.send("GET", f"health/node/{node}").body}
    local = {key: check["Status"] for key, check in agent.send("GET", "agent/checks").body.items()}
    expect(f"Consul's checks on {node}", checks, local | {"serfHealth": "passing"})


def await_quorum(caller: Caller) -> None:
    for api in caller.real, caller.ours:
        soon(lambda api=api: expect(f"a read at {api}", api.send("GET", "catalog/nodes?consistent").status, 200))


def nodes_without_addresses() -> list[str]:
    complete = {node["Node"] for node in OPERATOR.real.send("GET", "catalog/nodes").body if node["TaggedAddresses"]}
    return [node for node in ADDRESSES if node not in complete]
