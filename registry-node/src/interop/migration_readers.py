"""The readers that watch a migration. Each one polls on its own thread, and records when it misses an instance."""
import json
import random
import socket
import struct
import threading
import time
from pathlib import Path

from stage import FAILURES, Failure, call, expect, launch, soon

POLL_SECONDS = 0.1


class Reader:
    """Compares what `look` finds with the expected set, from the first time that they are equal until `stop`."""

    def __init__(self, name: str, expected: set[str]) -> None:
        self.name = name
        self.expected = expected
        self.polls = 0
        self.losses: list[tuple[float, str]] = []
        soon(lambda: expect(f"what {name} finds", self.look(), expected))
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._poll, daemon=True)
        self._thread.start()

    def look(self) -> set[str]:
        raise NotImplementedError

    def require_no_loss(self) -> None:
        expect(f"{self.name} is polling", self._thread.is_alive(), True)
        expect(f"what {self.name} missed in {len(self.losses)} of {self.polls} polls", self.losses[:3], [])

    def stop(self) -> None:
        self._stopped.set()
        self._thread.join()

    def _poll(self) -> None:
        while not self._stopped.wait(POLL_SECONDS):
            try:
                missing = ", ".join(sorted(self.expected - self.look()))
            except FAILURES as failure:
                missing = f"everything: {failure}"
            self.polls += 1
            if missing:
                self.losses.append((time.monotonic(), missing))


class Resolver(Reader):
    """Looks up A records like a forwarding resolver without a cache. It expects strings of the form `NAME ADDRESS`."""

    PORT = 8600
    TIMEOUT_SECONDS = 2
    ATTEMPTS = 2  # for each server, as in resolv.conf
    NOERROR, NXDOMAIN = 0, 3

    def __init__(self, name: str, expected: set[str], servers: list[str]) -> None:
        self.servers = servers
        super().__init__(name, expected)

    def look(self) -> set[str]:
        names = {each.split()[0] for each in self.expected}
        return {f"{name} {address}" for name in names for address in self._resolve(name)}

    def _resolve(self, name: str) -> list[str]:
        labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
        query = struct.pack("!6H", random.getrandbits(16), 0x0100, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, 1, 1)
        for server in self.servers * self.ATTEMPTS:
            with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as udp:
                udp.settimeout(self.TIMEOUT_SECONDS)
                try:
                    udp.connect((server, self.PORT))
                    udp.send(query)
                    response = udp.recv(4096)
                except OSError:
                    continue
            if response[3] & 0x0F in (self.NOERROR, self.NXDOMAIN):
                return self._addresses(response, len(query))
        raise Failure(f"none of {self.servers} resolves {name}")

    @staticmethod
    def _addresses(response: bytes, at: int) -> list[str]:
        addresses = []
        for _ in range(struct.unpack_from("!H", response, 6)[0]):
            while 0 < response[at] < 0xC0:  # a name ends with an empty label or a pointer
                at += 1 + response[at]
            at += 2 if response[at] else 1
            kind, _, _, length = struct.unpack_from("!HHIH", response, at)
            at += 10 + length
            if kind == 1:
                addresses.append(socket.inet_ntoa(response[at - length : at]))
        return addresses


class Prometheus(Reader):
    """A real Prometheus that keeps the passing instances. It expects strings of the form `JOB HOST:PORT`.

    The job `all` has every service, and the job `rack` only those on nodes with the metadata rack=r1.
    """

    def __init__(self, name: str, expected: set[str], consul: str, port: int) -> None:
        discovery = {"server": consul, "refresh_interval": "1s"}
        rules = [
            {"source_labels": ["__meta_consul_health"], "regex": "passing", "action": "keep"},
            {"source_labels": ["__meta_consul_service"], "regex": "consul", "action": "drop"},
        ]
        jobs = [
            {"job_name": job, "consul_sd_configs": [discovery | more], "relabel_configs": rules}
            for job, more in (("all", {}), ("rack", {"node_meta": {"rack": "r1"}}))
        ]
        Path(f"{name}.yml").write_text(json.dumps({"global": {"scrape_interval": "5s"}, "scrape_configs": jobs}))
        self._address = f"127.0.0.1:{port}"
        options = [f"--config.file={name}.yml", f"--storage.tsdb.path={name}", f"--web.listen-address={self._address}"]
        self._process = launch(name, "prometheus", *options)
        super().__init__(name, expected)

    def look(self) -> set[str]:
        targets = json.loads(call(f"http://{self._address}/api/v1/targets?state=active"))["data"]["activeTargets"]
        return {f"{target['labels']['job']} {target['labels']['instance']}" for target in targets}

    def stop(self) -> None:
        super().stop()
        self._process.kill()
        self._process.wait()
