"""Commands for the programs in drivers/, which use other people's clients as applications do.

A command is a line of the standard input. It begins with the port of the instance that it is for:

    PORT start KIND SERVICE HOST URLS TTL    registers, and renews every second or so
    PORT find SERVICE                        HOST:PORT of each instance that the client would call
    PORT healthy yes|no                      what the instance says of itself
    PORT maintenance yes|no                  Consul's maintenance mode, Eureka's override
    PORT stop                                ends in good order

The answer is a line of the standard output: `ok` and what was found, or `failed` and why.
"""
import itertools
import select
from subprocess import PIPE

from stage import HOST, PATIENCE_SECONDS, Failure, expect, launch, soon

TTL_SECONDS = 20  # outlasts an election and a client's search for another node, also on a busy machine
PORTS = itertools.count(18001)


class Driver:
    """One process, which may hold several instances. One thread at a time uses it."""

    def __init__(self, name, *command):
        self.name = name
        self.process = launch(name, *command, stdin=PIPE, stdout=PIPE, text=True)

    def ask(self, *words):
        print(*words, file=self.process.stdin, flush=True)
        answered = select.select([self.process.stdout], [], [], PATIENCE_SECONDS)[0]
        answer = self.process.stdout.readline().split() if answered else []
        if not answer:
            raise RuntimeError(f"{self.name} does not answer {words}")
        if answer[0] != "ok":
            raise Failure(f"{self.name}, {words}: {' '.join(answer)}")
        return answer[1:]


class Instance:
    """One instance with its client, from its start on."""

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
    """Until every reader has found these instances, each once, and no others."""
    addresses = sorted(instance.address for instance in instances)
    for reader in readers:
        soon(lambda: expect(f"{service}, as {reader.name} finds it", sorted(reader.find(service)), addresses))
