"""Tests the full life cycle of real Eureka, Consul and DNS clients against a cluster whose nodes are killed in turn.

All clients are instances of one service, so after each step every client must see the changes of all the others.
"""
import json
import shutil
import socket
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from importlib.util import find_spec
from urllib.parse import quote, urlsplit

from driver import PORTS, Driver, Instance, await_found
from stage import BUILT, HERE, HOST, Cluster, call, expect, java, launch, perform, say, soon

SERVICE = "fleet"
PROXY = f"http://{HOST}:8500"
SPRING = ["eureka", "consul-http", "consul-ttl"]
# Each driver is a tuple of its name, whether it is installed, its command, and the kinds of clients that it runs.
NODE = ("node", (BUILT / "node_modules").exists(), ["node", HERE / "drivers/clients.js"], ["eureka-js-client", "node-consul"])
DRIVERS = [
    ("boot-4", True, java("boot-4", "SpringClient"), SPRING),
    ("boot-3", True, java("boot-3", "SpringClient"), SPRING),
    ("java", True, java("libraries", "Libraries"), ["eureka-client", "consul-api", "consul-client"]),
    NODE,
    ("python", find_spec("consul"), [sys.executable, HERE / "drivers/python_consul.py"], ["python3-consul"]),
]
# The libraries that do not support a command, by command.
WITHOUT = {"healthy": {"eureka-js-client"}, "maintenance": {"eureka-js-client", "eureka-client"}}


class PrometheusJob:
    """Reads the discovered targets of a scrape job in prometheus.yml."""

    def __init__(self, job):
        self.job = job
        self.name = f"Prometheus by {job}"

    def find(self, _service):
        targets = json.loads(call(f"http://{HOST}:9090/api/v1/targets"))["data"]["activeTargets"]
        found = [urlsplit(target["scrapeUrl"]) for target in targets if target["scrapePool"] == self.job]
        return [f"{socket.gethostbyname(url.hostname)}:{url.port}" for url in found]


class Newcomer:
    """An instance that is registered through the REST API."""

    def __init__(self, cluster):
        self.address = f"{HOST}:{next(PORTS)}"
        endpoints = [{"uri": f"http://{self.address}"}]
        instance = {"key": {"instance_id": self.address}, "endpoints": endpoints, "lease": {"no_ttl": True}}
        soon(lambda: cluster.rest(SERVICE, method="POST", body={"instance": instance}))


def start_clients(name, installed, command, kinds, service=SERVICE):
    if not installed:
        say(f"{', '.join(kinds)}: SKIPPED, not installed")
        return []
    driver = Driver(name, *command)
    return [Instance(driver, kind, service, Cluster.EUREKA if "eureka" in kind else PROXY) for kind in kinds]


def start_prometheus():
    if not shutil.which("prometheus"):
        say("Prometheus: SKIPPED, not installed")
        return []
    flags = [f"--config.file={HERE}/prometheus.yml", f"--web.listen-address={HOST}:9090", "--storage.tsdb.path=tsdb"]
    launch("prometheus", "prometheus", *flags, "--scrape.discovery-reload-interval=200ms")
    return [PrometheusJob("eureka"), PrometheusJob("dns")]


class Fleet:
    def __init__(self, cluster):
        self.cluster = cluster
        self.jobs = start_prometheus()
        with ThreadPoolExecutor() as threads:
            self.clients = sum(threads.map(lambda row: start_clients(*row), DRIVERS), [])
        self.newcomers = []
        self.all_find(self.clients)
        say("all clients find all instances: " + ", ".join(reader.name for reader in self.clients + self.jobs))

    def all_find(self, clients):
        await_found(self.clients + self.jobs, SERVICE, clients + self.newcomers)

    def leave_and_return(self, command, away, back):
        unable = [client for client in self.clients if client.kind in WITHOUT[command]]
        for answer, left in (away, unable), (back, self.clients):
            for client in self.clients:
                if client not in unable:
                    soon(lambda: client.do(command, answer))
            self.all_find(left)
        say(f"instances were removed and restored with '{command}'")

    def be_forgotten(self):
        for client in self.clients:
            if "eureka" in client.kind:
                key = soon(lambda: self.cluster.instances(SERVICE))[client.address]["spec"]["key"]
                soon(lambda: self.cluster.rest(SERVICE, "/" + quote(key["instance_id"], safe=""), "DELETE"))
        self.await_registered(self.clients)
        say("the Eureka clients registered again after an operator deregistered them")

    def outlive(self, node):
        self.await_renewals()  # lets pending re-registrations complete
        before = self.await_registered(self.clients)
        self.cluster.kill(node)
        self.newcomers.append(Newcomer(self.cluster))
        self.await_renewals()
        self.all_find(self.clients)
        after = self.await_registered(self.clients)
        for client in self.clients:
            for field in "lease_id", "lapses":
                expect(f"{field} of {client.name}", after[client.address][field], before[client.address][field])
        say(f"killed {node}: all clients still renew their leases and find a new instance")
        self.cluster.start(node)
        self.cluster.await_ready()

    def await_renewals(self):
        def renewals(client):
            return int(self.cluster.instances(SERVICE)[client.address]["renewals"])

        before = {client: soon(lambda: renewals(client)) for client in self.clients if client.kind != "consul-http"}
        for client, count in before.items():
            soon(lambda: expect(f"{client.name} renews", renewals(client) != count, True))

    def await_registered(self, clients):
        def look():
            found = self.cluster.instances(SERVICE)
            expect("registered", sorted(found), sorted(each.address for each in clients + self.newcomers))
            return found

        return soon(look)

    @contextmanager
    def crashing(self):
        """Kills the instances of another service, and checks that their leases expired after the enclosed steps."""
        readers = [client for client in self.clients if client.kind in SPRING]
        doomed = start_clients(*NODE, service="doomed")
        await_found(readers, "doomed", doomed)
        for instance in doomed:
            instance.driver.process.kill()
        yield
        await_found(readers, "doomed", [])
        say(f"{len(doomed)} crashed instances are no longer returned")

    def stop(self):
        for client in self.clients:
            client.do("stop")
        self.await_registered([])
        await_found(self.jobs, SERVICE, self.newcomers)
        say("all clients stopped and deregistered")


def trial():
    cluster = Cluster()
    cluster.await_ready()
    launch("haproxy", "haproxy", "-f", HERE / "haproxy.cfg")
    soon(lambda: call(f"{PROXY}/readyz"))
    fleet = Fleet(cluster)
    fleet.be_forgotten()
    fleet.leave_and_return("maintenance", "yes", "no")
    with fleet.crashing():
        # Kill each node in turn, which covers the leader and the node that serves each client and runs each check.
        for node in Cluster.HOSTS:
            fleet.outlive(node)
        fleet.leave_and_return("healthy", "no", "yes")
    fleet.stop()


if __name__ == "__main__":
    perform(trial)
