"""Controls the driver programs in drivers/, which use third-party clients as an application would.

A command is one line on the driver's standard input. It starts with the port of the instance that it addresses:

    PORT start KIND SERVICE HOST URLS TTL    registers, and renews about once a second
    PORT find SERVICE                        HOST:PORT of each instance that the client would call
    PORT healthy yes|no                      sets the health that the instance reports
    PORT maintenance yes|no                  sets Consul's maintenance mode or Eureka's status override
    PORT stop                                shuts down gracefully

The response is one line on standard output: `ok` and the lookup result, or `failed` and the reason.
"""
import itertools
import select
from subprocess import PIPE

from stage import HOST, PATIENCE_SECONDS, Failure, expect, launch, soon

TTL_SECONDS = 20  # longer than an election plus a client's failover, even on a busy machine
PORTS = itertools.count(18001)


class Driver:
    """A driver process, which may run several instances. Not thread-safe."""

    def __init__(self, name, *command):
        self.name = name
        self.process = launch(name, *command, stdin=PIPE, stdout=PIPE, text=True)

    def ask(self, *words):
        print(*words, file=self.process.stdin, flush=True)
        answered = select.select([self.process.stdout], [], [], PATIENCE_SECONDS)[0]
        answer = self.process.stdout.readline().split() if answered else []
        if not answer:
            raise RuntimeError(f"{self.name} did not respond to {words}")
        if answer[0] != "ok":
            raise Failure(f"{self.name}, {words}: {' '.join(answer)}")
        return answer[1:]


class Instance:
    """A service instance and its registry client, both started by the constructor."""

    def __init__(self, driver, kind, service, registry):
        self.driver = driver
        self.kind = kind
        self.port = next(PORTS)
        self.address = f"{HOST}:{self.port}"
        self.name = f"{kind} of {driver.name} at {self.port}"
        self.do("start", kind, service, HOST, registry, TTL_SECONDS)

    def do(self, *command):
        return self.driver.ask(self.port, *command)

    def find(self, service):
        return self.do("find", service)


def await_found(readers, service, instances):
    """Waits until every reader returns exactly these instances, without duplicates."""
    addresses = sorted(instance.address for instance in instances)
    for reader in readers:
        soon(lambda: expect(f"{service}, as {reader.name} finds it", sorted(reader.find(service)), addresses))
