"""Tests real users of Consul's KV store and sessions against a cluster whose leader is killed while they run.

They reach the cluster through HAProxy or call one node directly. None of them has registered a Consul node.
"""
import json
import re
import shutil
import subprocess
import time
from importlib.util import find_spec
from pathlib import Path
from threading import Event, Thread
from typing import Protocol

from stage import HERE, HOST, Cluster, Failure, call, expect, java, launch, perform, say, soon

PROXY = f"{HOST}:8500"


class Consumer(Protocol):
    """A program that starts when it is created."""

    def before_kill(self) -> None: ...

    def after_kill(self) -> None: ...


def put(key: str, value: str) -> None:
    soon(lambda: expect(f"writing {key}", call(f"http://{PROXY}/v1/kv/{key}", "PUT", value.encode()), "true"))


def consul(command: str, *arguments: str, status: int = 0, stdin: str = "") -> str:
    words = ["consul", *command.split(), f"-http-addr={PROXY}", *arguments]
    done = subprocess.run(words, input=stdin, capture_output=True, text=True, timeout=60)
    expect(f"the status of {words}, which printed {done.stderr!r}", done.returncode, status)
    return done.stdout.strip()


class CommandLine:
    """Every subcommand of `consul kv`, and `consul event`."""

    def before_kill(self) -> None:
        consul("kv put", "-flags=16210313421097356768", "cli/a b", "1")
        consul("kv put", "cli/dir/é", "-", stdin="two\nlines")
        consul("kv put", "-cas", "-modify-index=1", "cli/a b", "lost", status=1)
        detailed = dict(re.findall(r"^(\w+) +(.*)$", consul("kv get", "-detailed", "cli/a b"), re.M))
        expect("flags", detailed["Flags"], "16210313421097356768")
        consul("kv put", "-cas", "-modify-index=" + detailed["ModifyIndex"], "-flags=7", "cli/a b", "2")
        expect("keys", consul("kv get", "-keys", "cli/"), "cli/a b\ncli/dir/")
        # More keys than the rate limit allows in one second.
        bulk = [{"key": f"cli/bulk/{number:03}", "flags": number, "value": "dg=="} for number in range(500)]
        consul("kv import", "-", stdin=json.dumps(bulk))
        self.exported = consul("kv export", "cli/")
        expect("exported keys", len(json.loads(self.exported)), 502)
        consul("event", "-name=deploy", "v1")

    def after_kill(self) -> None:
        expect("the export", soon(lambda: consul("kv export", "cli/")), self.exported)
        consul("kv delete", "-recurse", "cli/")
        consul("kv get", "cli/a b", status=1)
        consul("kv import", "-", stdin=self.exported)
        expect("the export after an import", consul("kv export", "cli/"), self.exported)
        consul("kv delete", "-cas", "-modify-index=1", "cli/a b", status=1)
        consul("kv delete", "cli/a b")
        expect("values", consul("kv get", "-recurse", "cli/dir"), "cli/dir/é:two\nlines")
        events = json.loads(consul("watch", "-type=event", "-name=deploy"))
        expect("events", [event["Payload"] for event in events], ["djE="])
        say("consul kv, consul event: all keys and the event survived")


class Lock:
    """`consul lock -n LIMIT`, with one more contender than the limit."""

    def __init__(self, limit: int) -> None:
        self.limit = limit
        self.prefix = f"lock-{limit}"
        self.contenders = {}
        for number in range(limit + 1):
            name = f"{self.prefix}-{number}"
            job = f"touch {name}.running; until [ -e {name}.stop ]; do sleep 0.2; done; rm {name}.running"
            flags = [f"-http-addr={PROXY}", f"-n={limit}", f"-name={self.prefix}", "-verbose"]
            self.contenders[name] = launch(name, "consul", "lock", *flags, f"jobs/{self.prefix}", job)

    def running(self) -> set[str]:
        return {file.stem for file in Path().glob(f"{self.prefix}-*.running")}

    def finish(self, name: str) -> None:
        Path(f"{name}.stop").touch()
        expect(f"the status of {name}", self.contenders.pop(name).wait(60), 0)

    def before_kill(self) -> None:
        def sessions() -> int:
            return sum(each["Name"] == self.prefix for each in json.loads(call(f"http://{PROXY}/v1/session/list")))

        soon(lambda: expect(f"sessions of {self.prefix}", sessions(), self.limit + 1))
        soon(lambda: expect(f"holders of {self.prefix}", len(self.running()), self.limit))
        self.holders = self.running()

    def after_kill(self) -> None:
        expect(f"holders of {self.prefix}", self.running(), self.holders)
        self.finish(min(self.holders))
        soon(lambda: expect(f"holders of {self.prefix}", self.running(), set(self.contenders)))
        for name in list(self.contenders):
            self.finish(name)
        say(f"consul lock -n {self.limit}: the holders kept running, and the waiter ran after one of them")


class Traefik:
    """Traefik with its KV provider. Each route leads to Traefik's own ping handler."""

    def __init__(self) -> None:
        self.add_route("first")
        launch(
            "traefik",
            "traefik",
            "--global.checknewversion=false",
            "--global.sendanonymoususage=false",
            f"--entrypoints.web.address={HOST}:8080",
            "--ping.manualrouting",
            f"--providers.consul.endpoints={PROXY}",
        )

    def add_route(self, name: str) -> None:
        put(f"traefik/http/routers/{name}/service", "ping@internal")
        put(f"traefik/http/routers/{name}/rule", f"Path(`/{name}`)")

    def routes(self, name: str) -> bool:
        try:
            return call(f"http://{HOST}:8080/{name}") == "OK"
        except Failure:
            return False

    def before_kill(self) -> None:
        soon(lambda: expect("Traefik routes /first", self.routes("first"), True))

    def after_kill(self) -> None:
        self.add_route("second")
        soon(lambda: expect("Traefik routes /second", self.routes("second"), True))
        call(f"http://{PROXY}/v1/kv/traefik/http/routers/first?recurse", "DELETE")
        soon(lambda: expect("Traefik routes /first", self.routes("first"), False))
        say("Traefik: added one route and removed another")


class SpringConfig:
    """Spring Cloud Consul Config in two generations. All other consumers write outside its prefixes."""

    def __init__(self, direct: str) -> None:
        self.programs = {"config-4": PROXY, "config-3": direct}
        self.greetings = ["hello"]
        put("config/application/greeting", "hello")
        for program, address in self.programs.items():
            launch(program, *java(program, "ConfigClient"), f"--spring.config.import=consul:{address}")

    def await_greetings(self) -> None:
        def compare() -> None:
            for program in self.programs:
                printed = re.findall("^greeting=(.*)$", Path(f"{program}.log").read_text(), re.M)
                expect(f"the refreshes of {program}", printed, self.greetings)

        soon(compare)

    def change(self, key: str, greeting: str) -> None:
        put(f"config/{key}/greeting", greeting)
        self.greetings.append(greeting)
        self.await_greetings()

    def before_kill(self) -> None:
        self.await_greetings()
        self.change("application", "good day")
        put("config/shopping/greeting", "of another application")

    def after_kill(self) -> None:
        self.change("shop", "welcome")
        say("Spring Cloud Consul Config: refreshed once for each write to its prefixes, and for no other")


class Patroni:
    """Two members that use Patroni's Consul module as its main loop does, without PostgreSQL."""

    def __init__(self, direct: str) -> None:
        from patroni.dcs.consul import Consul

        settings = {"scope": "db", "ttl": 30, "retry_timeout": 10, "loop_wait": 2}
        self.primary = Consul({**settings, "name": "pg1", "host": PROXY})
        self.replica = Consul({**settings, "name": "pg2", "host": direct, "checks": []})
        expect("initializing", self.primary.initialize(True, "1"), True)
        expect("initializing again", self.replica.initialize(True, "2"), False)
        expect("pg1 is elected", self.primary.attempt_to_acquire_leader(), True)
        self.stopped = Event()
        self.cycles = 0
        self.loop = Thread(target=self.run, daemon=True)
        self.loop.start()

    def run(self) -> None:
        from patroni.exceptions import DCSError

        while not self.stopped.wait(1):
            try:
                for member in self.primary, self.replica:
                    expect("Patroni's leader", member.get_cluster(True).leader.name, "pg1")
                    member.touch_member({"state": "running"})
                expect("pg1 keeps its lock", self.primary.update_leader(self.cycles), True)
                expect("pg2 is elected", self.replica.attempt_to_acquire_leader(), False)
                self.cycles += 1
            except DCSError as error:
                say(f"Patroni will retry: {error}")

    def await_cycles(self) -> None:
        before = self.cycles
        soon(lambda: expect("Patroni completes a cycle", self.cycles > before + 1 or not self.loop.is_alive(), True))
        expect("Patroni's loop runs", self.loop.is_alive(), True)

    def before_kill(self) -> None:
        self.await_cycles()

    def after_kill(self) -> None:
        self.await_cycles()
        self.stopped.set()
        self.loop.join()
        state = self.replica.get_cluster(True)
        expect("members", sorted(member.name for member in state.members), ["pg1", "pg2"])
        self.primary.get_cluster(True)
        expect("pg1 resigns", self.primary.delete_leader(), True)
        expect("pg2 notices", self.replica.watch(state.leader.index, 60), True)
        expect("pg2 is elected", self.replica.attempt_to_acquire_leader(), True)
        say("Patroni: the primary kept its lock, and the replica took over when it resigned")


def is_installed(name: str, found: object) -> bool:
    if not found:
        say(f"{name}: SKIPPED, not installed")
    return bool(found)


def trial() -> None:
    cluster = Cluster({"kv": {"enabled": True}})
    launch("haproxy", "haproxy", "-f", HERE / "haproxy.cfg")
    cluster.await_ready()
    put("ready", "")
    leader_host = json.loads(call(f"http://{PROXY}/v1/status/leader")).split(":")[0]
    leader = next(node for node, host in Cluster.HOSTS.items() if host == leader_host)
    direct = next(f"{host}:{Cluster.HTTP_PORT}" for host in Cluster.HOSTS.values() if host != leader_host)

    consumers: list[Consumer] = [SpringConfig(direct)]
    if is_installed("Consul", shutil.which("consul")):
        consumers += [Lock(1), Lock(2), CommandLine()]
    if is_installed("Traefik", shutil.which("traefik")):
        consumers.append(Traefik())
    if is_installed("Patroni", find_spec("patroni") and find_spec("consul")):
        consumers.append(Patroni(direct))
    for consumer in consumers:
        consumer.before_kill()

    cluster.kill(leader)
    killed_at = time.monotonic()
    put("ready", "again")
    say(f"killed the leader {leader}; writes resumed after {time.monotonic() - killed_at:.1f} s")
    for consumer in consumers:
        consumer.after_kill()


if __name__ == "__main__":
    perform(trial)
