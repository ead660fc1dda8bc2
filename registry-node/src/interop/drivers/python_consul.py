"""Test driver for Debian's python3-consul, with a TTL check. driver.py describes the commands."""
import sys
import threading
import traceback
from urllib.parse import urlsplit

import consul


class Client:
    def __init__(self, port, _kind, service, host, registry, ttl):
        url = urlsplit(registry)
        self.consul = consul.Consul(url.hostname, url.port)
        self.agent = self.consul.agent
        self.id = f"{service}-{port}"
        accepted(self.agent.service.register(service, self.id, host, int(port), check=consul.Check.ttl(f"{ttl}s")))
        self.healthy("yes")
        self.stopped = threading.Event()
        threading.Thread(target=self.beat, daemon=True).start()

    def beat(self):
        while not self.stopped.wait(1):
            try:
                accepted(self.report(f"service:{self.id}"))
            except (OSError, consul.ConsulException) as error:
                print(f"heartbeat: {error!r}", file=sys.stderr)

    def find(self, service):
        _index, entries = self.consul.health.service(service, passing=True)
        return ["{Address}:{Port}".format(**entry["Service"]) for entry in entries]

    def healthy(self, yes):
        self.report = self.agent.check.ttl_pass if yes == "yes" else self.agent.check.ttl_fail

    def maintenance(self, yes):
        accepted(self.agent.service.maintenance(self.id, "true" if yes == "yes" else "false"))

    def stop(self):
        self.stopped.set()
        accepted(self.agent.service.deregister(self.id))


def accepted(answer):
    if not answer:
        raise consul.ConsulException("rejected")


clients = {}
for line in sys.stdin:
    port, command, *arguments = line.split()
    try:
        found = None
        if command == "start":
            clients[port] = Client(port, *arguments)
        else:
            found = getattr(clients[port], command)(*arguments)
        print("ok", *(found or []), flush=True)
    except Exception as error:
        traceback.print_exc()
        print("failed", repr(error), flush=True)
