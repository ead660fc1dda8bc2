"""Runs the Python, Node.js and Go libraries of a release with default settings, while released-programs upgrades.

    released_libraries.py CHECKOUT END_FILE URL...

Each client registers an instance and watches the others. Once END_FILE exists, no lease may have expired, and all
clients must still write and watch. Needs the modules of the client conformance suite on the PYTHONPATH.
"""

import json
import math
import shutil
import signal
import sys
from pathlib import Path

from harness import WORK, Json, cleanup, equal, eventually, execute
from sessions import Driver, Session

CLIENTS_PER_LANGUAGE = 5
INSTANCES = "/v1/namespaces/default/services/orders/instances?with_lease_state=true&filter=all"


def read_field(url: str, field: str) -> Json:
    """Returns a field of each instance, by instance id."""
    found = json.loads(execute("curl", "-sSf", url + INSTANCES))["instances"]
    return {each["spec"]["key"]["instance_id"]: each[field] for each in found}


def start_clients(libraries: Path, urls: list[str]) -> dict[str, Session]:
    clients = {}
    for language in "python", "node", "go":
        driver = Driver(language, libraries=libraries)
        for number in range(CLIENTS_PER_LANGUAGE):
            name = f"{language}-{number}"
            client = clients[name] = Session(driver, urls=urls)
            client.register(id=name, uri=f"http://{name}.test")
            client("watch", service="orders")
    return clients


def main(checkout: str, end_file: str, *urls: str) -> None:
    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(parents=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with cleanup:
        clients = start_clients(Path(checkout, "registry-client"), list(urls))
        for client in clients.values():
            client.await_instances(" ".join(sorted(clients)))
        leases = read_field(urls[0], "lease_id")
        print(f"Python, Node.js and Go keep {len(leases)} instances registered", flush=True)

        eventually(Path(end_file).exists, seconds=math.inf)
        equal(read_field(urls[0], "lease_id"), leases)
        equal(read_field(urls[0], "lapses"), dict.fromkeys(clients, 0))
        remaining, *draining = clients
        for name in draining:
            clients[name]("update", status="DRAINING")
        for client in clients.values():
            client.await_instances(remaining)
        print("none of them has expired, and all views are current")


if __name__ == "__main__":
    main(*sys.argv[1:])
