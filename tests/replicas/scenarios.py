"""The scenarios of ./run, which provides the namespaces and the modules of the client conformance suite."""

import argparse
import json
import shutil
import signal
import sys
import time
from collections.abc import Callable
from contextlib import AbstractContextManager
from functools import partial
from pathlib import Path

import clients
import injections
import network
from clients import Agent, Client, ConsulWatch, Eureka, Library, Prometheus, Xds
from cluster import CA
from controls import OwnServers
from deployment import CLIENT_PORTS, Deployment
from fleet import Cell, Fleet
from harness import ENVIRONMENT, WORK, cleanup, equal, eventually, execute, report, results
from libraries import libraries_of
from network import BALANCER_NAMES, HTTP_PORT, NAME, Host

# The time from a fault, or from the return of the voters, within which each client must have seen a change.
CHANGE_SECONDS = 30
FAULTS = {"kill": injections.kill, "freeze": injections.freeze, "cut-off": injections.cut_off, "stop": injections.stop}
# These clients do not leave a silent balancer in time. The deployment "controls" shows the same with their own servers.
STALE = dict.fromkeys(["freeze-balancer", "cut-off-balancer"], {"consul", "prometheus", "xds"})
# The retry delays of gRPC and of `consul watch`, which also runs behind the agent, grow with an outage. These clients
# get the length of the outage as additional time.
BACKING_OFF = {"agent", "consul", "xds"}

table: dict[str, dict[Client, Cell]] = {}


def fail_one(fault: str, role: str, fleet: Fleet) -> str:
    deployment = fleet.deployment
    if role == "replica":
        victim = max(deployment.replicas, key=lambda node: len(deployment.hosts[node].connections(CLIENT_PORTS)))
    else:
        victim = "b1" if role == "balancer" else deployment.leader()
    if role == "balancer" or victim in deployment.serving:
        fleet.gather(victim)
    observe(f"{fault}-{role}", fleet, FAULTS[fault](fleet, victim))
    return victim


def fail_all(name: str, fault: Callable[[Fleet], AbstractContextManager[None]], fleet: Fleet) -> None:
    observe(name, fleet, fault(fleet), outage=True)


def observe(name: str, fleet: Fleet, fault: AbstractContextManager[None], outage: bool = False) -> None:
    """Runs a fault and checks its row of the table. Afterwards, everything runs again, and every client is current."""
    stale = STALE.get(name, set())
    fleet.restart_renewal_clocks()
    start = time.monotonic()
    try:
        with fault:
            backoff = time.monotonic() - start if outage else 0
            if outage:
                fleet.restart_renewal_clocks()
            cells = table[name] = fleet.observe(start + backoff, CHANGE_SECONDS + backoff, stale)
    finally:
        fleet.deployment.start_all()
        fleet.await_current()
        fleet.expect_no_expiry(registered_again=name == "restore")
    limits = {each: CHANGE_SECONDS + backoff * (each.name in BACKING_OFF) for each in cells if each.name not in stale}
    equal([each.name for each, limit in limits.items() if not cells[each].is_current_within(limit)], [])
    gaps = {each: cell.longest_renewal_gap or 0 for each, cell in cells.items()}
    equal([each.name for each, gap in gaps.items() if each.lease and gap >= each.lease.ttl_seconds], [])


def keep_addresses(fleet: Fleet) -> None:
    """Hosts register one service ID through the Consul API without an address. Some claim the address of another."""
    deployment = fleet.deployment
    replica = f"https://{deployment.address(deployment.serving[0], 'http')}"
    balancer, forwarded = f"https://{NAME}:{HTTP_PORT}", ["--header", "X-Forwarded-For: 192.0.2.1"]
    hosts = [Host() for _ in range(4)]

    def register(host: Host, url: str, *options: str) -> str:
        token = ["--header", f"X-Consul-Token: {deployment.client_token_file.read_text()}"]
        request = ["--request", "PUT", "--data", '{"Name": "cache"}', f"{url}/v1/agent/service/register"]
        curl = ["curl", "--silent", "--cacert", CA, "--write-out", "%{http_code}", *token, *options, *request]
        return str(execute(*host.command("sh", "-c", '"$@" || true', "-", *curl)))

    equal(register(hosts[0], balancer), "200")
    equal(register(hosts[1], balancer, *forwarded), "200")
    equal(register(hosts[2], replica, *forwarded), "200")
    for url in balancer, replica:
        equal(register(hosts[3], url, "--haproxy-protocol"), "000")
    status, text = deployment.send("n1", "GET", "/v1/health/service/cache", {})
    equal(sorted(each["Node"]["Address"] for each in json.loads(text)), [host.ip for host in hosts[:3]])


def stay_on_balancers(fleet: Fleet) -> None:
    for each in fleet.clients:
        assert each.host.attempts("balancers"), f"the connections of {each.name} are not counted"
    # Behind voters, a Java client learns the leader's address, and sends some writes there.
    learning = [] if fleet.deployment.replicas else ["java", "agent"]
    equal([each.name for each in fleet.clients if each.host.attempts("nodes") and each.name not in learning], [])


def kill_client(fleet: Fleet) -> str:
    dead = next(each for each in fleet.clients if isinstance(each, Library))
    dead.driver.process.kill()
    killed = time.monotonic()
    eventually(lambda: [each for each, found in fleet.instances().items() if not found["healthy"]], [dead])
    return f"expired after {time.monotonic() - killed:.0f} s"


def scenarios(with_replicas: bool) -> dict[str, Callable[[Fleet], object]]:
    roles = ["replica"] * with_replicas + ["voter", "balancer"]
    return {
        "addresses": keep_addresses,
        **{f"{fault}-{role}": partial(fail_one, fault, role) for role in roles for fault in FAULTS},
        "restart-voters": partial(fail_all, "restart-voters", injections.restart_voters),
        "restore": partial(fail_all, "restore", injections.restore),
        "no-bypass": stay_on_balancers,
        "dead-client": kill_client,
    }


def start_fleet(options: argparse.Namespace) -> Fleet:
    deployment = Deployment(options.checkout, replicas=2 if options.deployment == "replicas" else 0)
    clients.prepare()
    every: list[Client] = [*libraries_of(options.checkout), Agent("agent", deployment.registryctl())]
    every += [Xds("xds", deployment.registryctl()), ConsulWatch("consul"), Prometheus("prometheus")]
    every.append(Eureka("eureka", BALANCER_NAMES))  # as the manual says, because it uses only one address of a name
    deployment.start_all()
    return Fleet(deployment, every)


def run_controls() -> None:
    servers = OwnServers()
    for name, stale in STALE.items():
        # Here, the Eureka client has only the name with two addresses.
        report(name, partial(servers.expect_stale, name.removesuffix("-balancer"), stale | {"eureka"}, CHANGE_SECONDS))
    report("kill-balancer", partial(servers.expect_stale, "kill", {"eureka"}, CHANGE_SECONDS))


def print_table(fleet: Fleet) -> None:
    print("\nSeconds until the client saw a change / longest time between its renewals")
    print(" " * 17, *(f"{each.name:>6}" for each in fleet.clients))
    for name, cells in table.items():
        print(f"{name:17}", *(f"{cells[each]!s:>{max(6, len(each.name))}}" for each in fleet.clients))


def main() -> None:
    parser = argparse.ArgumentParser(prog="tests/replicas/run")
    parser.add_argument("--checkout", type=Path)
    parser.add_argument("deployment", choices=["replicas", "voters", "controls"])
    parser.add_argument("scenarios", nargs="*")
    options = parser.parse_args()
    known = scenarios(with_replicas=options.deployment == "replicas")
    names = options.scenarios or list(known)
    if not set(names) <= set(known):
        parser.error(f"the scenarios are: {', '.join(known)}")
    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(parents=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    network.set_up()
    del ENVIRONMENT["REGISTRY_CLASS_ARCHIVE"]  # the nodes restart often
    if options.deployment == "controls":
        with cleanup:
            run_controls()
    else:
        with cleanup:
            fleet = start_fleet(options)
            for name in names:
                report(name, partial(known[name], fleet))
            print_table(fleet)
    print(f"The logs are in {WORK}\n{options.deployment}: {results.count(True)} passed, {results.count(False)} failed")
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
