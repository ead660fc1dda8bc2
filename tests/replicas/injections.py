"""The faults. Each is a context manager that is active while the test observes the clients."""

import contextlib
import signal
from collections.abc import Iterator

from clients import connection_options
from deployment import Deployment
from fleet import STOCK, Fleet
from harness import PATIENCE, WORK, Process, concurrently, equal, execute, throughout
from network import GRPC_PORT
from traffic import without_failed_requests

OUTAGE_SECONDS = 22  # longer than every TTL


@contextlib.contextmanager
def kill(fleet: Fleet, victim: str) -> Iterator[None]:
    _processes(fleet.deployment, victim).pop(victim).kill()
    yield


@contextlib.contextmanager
def freeze(fleet: Fleet, victim: str) -> Iterator[None]:
    with _unavailable(fleet.deployment, victim) as process:
        process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            process.send_signal(signal.SIGCONT)


@contextlib.contextmanager
def cut_off(fleet: Fleet, victim: str) -> Iterator[None]:
    """A node loses the other nodes, but its clients still reach it. The host of a balancer goes silent."""
    deployment = fleet.deployment
    others = ["0.0.0.0/0"] if victim in deployment.balancers else map(deployment.ip, set(deployment.ports) - {victim})
    with _unavailable(deployment, victim), deployment.hosts[victim].dropping(others):
        yield


@contextlib.contextmanager
def stop(fleet: Fleet, victim: str) -> Iterator[None]:
    """HAProxy closes its ports on SIGUSR1, and exits when its last connection has ended."""
    deployment = fleet.deployment
    is_balancer = victim in deployment.balancers
    with contextlib.ExitStack() as afterwards, without_failed_requests(deployment, fleet.clients):
        process = _processes(deployment, victim).pop(victim)
        afterwards.callback(process.kill)
        process.send_signal(signal.SIGUSR1 if is_balancer else signal.SIGTERM)
        yield
        if not is_balancer:
            equal(process.wait(PATIENCE), 0)


@contextlib.contextmanager
def restart_voters(fleet: Fleet) -> Iterator[None]:
    """The clients of replicas keep their connections and their stale reads."""
    deployment = fleet.deployment

    def stale_read_works() -> bool:
        with contextlib.closing(deployment.connect_to_balancer()) as connection:
            status, text = deployment.request(connection, "GET", f"{STOCK}?read.consistency=local")
            return status == 200 and "stock-" in text

    def java_connections() -> set[str]:
        java = {each.host.ip for each in fleet.clients if each.name.startswith("java")}
        found = [deployment.hosts[name].connections([GRPC_PORT]) for name in deployment.balancers]
        return {address for addresses in found for address in addresses if address.split(":")[0] in java}

    fleet.await_renewals()  # so that the clients have finished reconnecting after the previous fault
    before = java_connections()
    deployment.kill_voters()
    throughout(OUTAGE_SECONDS, stale_read_works, bool(deployment.replicas))
    deployment.start()
    yield
    if deployment.replicas:
        assert before, "no Java client is connected"
        equal(before - java_connections(), set())


@contextlib.contextmanager
def restore(fleet: Fleet) -> Iterator[None]:
    """Returns the voters to a backup, as the manual's section "Recover" does. Nobody touches the replicas."""
    deployment, backup = fleet.deployment, WORK / "registry.backup"
    backup.unlink(missing_ok=True)
    options = [*connection_options(deployment.token_file)[2:], "--address", deployment.address("n1", "grpc")]
    execute(*deployment.registryctl(), "backup", "save", backup, *options, JDK_JAVA_OPTIONS="-XX:TieredStopAtLevel=1")
    deployment.kill_voters()
    concurrently(lambda node: execute(*deployment.command(node), "--recover", backup), deployment.voters)
    deployment.start()
    fleet.restored = True
    yield


def _processes(deployment: Deployment, name: str) -> dict[str, Process]:
    return deployment.balancers if name.startswith("b") else deployment.running


@contextlib.contextmanager
def _unavailable(deployment: Deployment, name: str) -> Iterator[Process]:
    """Keeps the requests of the test away from a process."""
    processes = _processes(deployment, name)
    process = processes.pop(name)
    try:
        yield process
    finally:
        processes[name] = process
