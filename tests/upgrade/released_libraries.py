"""Runs the Python, Node.js and Go libraries of a release with default settings, while released-programs upgrades.

    released_libraries.py CHECKOUT END_FILE URL... [--ca FILE --token-file FILE]

Each client registers an instance and watches the others. Once END_FILE exists, no lease may have expired, and all
clients must still write and watch. Needs the modules of the client conformance suite on the PYTHONPATH.
"""

import argparse
import json
import math
import shutil
import signal
from pathlib import Path

from harness import WORK, Json, cleanup, equal, eventually, execute
from sessions import Driver, Session

CLIENTS_PER_LANGUAGE = 5
INSTANCES = "/v1/namespaces/default/services/orders/instances?with_lease_state=true&filter=all"


def read_field(options: argparse.Namespace, field: str) -> Json:
    """Returns a field of each instance, by instance id."""
    credentials = []
    if options.ca:
        credentials = ["--cacert", options.ca, "--oauth2-bearer", options.token_file.read_text().strip()]
    found = json.loads(execute("curl", "-sSf", *credentials, options.urls[0] + INSTANCES))["instances"]
    return {each["spec"]["key"]["instance_id"]: each[field] for each in found}


def start_clients(options: argparse.Namespace) -> dict[str, Session]:
    credentials = {"ca_file": options.ca, "token_file": options.token_file} if options.ca else {}
    clients = {}
    for language in "python", "node", "go":
        driver = Driver(language, libraries=options.checkout / "registry-client")
        for number in range(CLIENTS_PER_LANGUAGE):
            name = f"{language}-{number}"
            client = clients[name] = Session(driver, urls=options.urls, **credentials)
            client.register(id=name, uri=f"http://{name}.test")
            client("watch", service="orders")
    return clients


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("checkout", type=Path)
    parser.add_argument("end_file", type=Path)
    parser.add_argument("urls", nargs="+")
    parser.add_argument("--ca", type=Path)
    parser.add_argument("--token-file", type=Path)
    options = parser.parse_args()
    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(parents=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with cleanup:
        clients = start_clients(options)
        for client in clients.values():
            client.await_instances(" ".join(sorted(clients)))
        leases = read_field(options, "lease_id")
        print(f"Python, Node.js and Go keep {len(leases)} instances registered", flush=True)

        eventually(options.end_file.exists, seconds=math.inf)
        equal(read_field(options, "lease_id"), leases)
        equal(read_field(options, "lapses"), dict.fromkeys(clients, 0))
        remaining, *draining = clients
        for name in draining:
            clients[name]("update", status="DRAINING")
        for client in clients.values():
            client.await_instances(remaining)
        print("none of them has expired, and all views are current")


if __name__ == "__main__":
    main()
