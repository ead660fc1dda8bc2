"""The scenarios of ./run. The zones a and b each have a node and a database. Zone c has a node and the writers."""

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

import network
import psycopg
from cluster import Cluster
from harness import CHECKOUT, ENVIRONMENT, WORK, Json, Process, cleanup, equal, eventually, execute, report, results
from network import Host
from service_registry import NoInstanceError

PAGE = (CHECKOUT / "docs/guides/databases.md").read_text()
DATA = Path("/dev/shm")  # private to this run, and open to the user postgres
SETTINGS = """
listen_addresses = '*'
unix_socket_directories = ''
wal_log_hints = on
wal_keep_size = 128MB
"""
SCHEMA = """
create role monitor login;
create table orders (item text, server inet default inet_server_addr(), at timestamptz default clock_timestamp());
"""


def block(heading: str, language: str = "", number: int = 0) -> str:
    """Returns a code block of a section of the page, with continued lines joined."""
    section = PAGE.split(f"## {heading}\n")[1].split("\n## ")[0]
    blocks = [text for kind, text in re.findall(r"(?ms)^```(\w*)\n(.*?)^```", section) if kind == language]
    return str(blocks[number]).replace("\\\n", "")


class Registry(Cluster):
    def __init__(self, hosts: list[Host]) -> None:
        self.hosts = dict(zip(["n1", "n2", "n3"], hosts, strict=True))
        super().__init__(secure=False)

    def ip(self, node: str) -> str:
        return self.hosts[node].ip

    def command(self, node: str, checkout: Path = CHECKOUT) -> list[object]:
        return self.hosts[node].command(*super().command(node, checkout))

    def roles(self) -> dict[str, str]:
        """Returns the role of each instance that is UP. Fails if two hold the tag."""
        status, text = self.send("n3", "GET", "/v1/namespaces/default/services/pg/instances?filter=all", {})
        roles = {}
        for instance in json.loads(text)["instances"] if status == 200 else []:
            spec = instance["spec"]
            if "primary" in spec["tags"]:
                roles[spec["key"]["instance_id"]] = "holder"
            elif instance["status"] == "EFFECTIVE_STATUS_UP":
                roles[spec["key"]["instance_id"]] = "waiting" if spec["exclusive_tags"] else "standby"
        assert list(roles.values()).count("holder") <= 1, text
        return roles

    def _configuration(self, node: str) -> Json:
        return super()._configuration(node) | {"dns": {"enabled": True, "port": 53}}


class Database:
    """A host with PostgreSQL and an agent."""

    def __init__(self, name: str, ip: str, zone: str) -> None:
        self.name, self.host = name, Host(ip)
        self.folder = DATA / name
        self.folder.mkdir()
        shutil.chown(self.folder, "postgres")
        definition = block("Register both servers", "yaml").replace("db1", name).replace("10.0.0.11", ip)
        (self.folder / "pg.yaml").write_text(definition.replace("zone: a", f"zone: {zone}"))

    def administer(self, script: str) -> None:
        """Runs commands on the host as the user postgres."""
        user = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]
        variables = {"PGDATA": str(self.folder / "data"), "PGHOST": "127.0.0.1", "HOME": str(self.folder)}
        shell = Process(self.name, self.host.command(*user, "bash", "-ec", script), variables, cwd=self.folder)
        assert shell.wait(120) == 0, f"{script} failed:\n{shell.log.read_text()[-2000:]}"

    def start_agent(self) -> None:
        command = self.host.command(*block("Register both servers").split())
        self.agent = Process(f"agent-{self.name}", command, {}, cwd=self.folder)

    def query(self, statement: str, *values: object) -> list[Any]:
        with psycopg.connect(host=self.host.ip, connect_timeout=30) as connection:
            return [row[0] for row in connection.execute(statement, values)]

    def writers_since(self, start: float) -> list[str]:
        """Returns the writer of each row that this server has accepted itself, not replicated, since that time."""
        statement = "select item from orders where server = %s::inet and at >= to_timestamp(%s) order by at"
        return self.query(statement, self.host.ip, start)


class Writers:
    """Repeats each of the page's writes in a thread, whether or not it succeeds."""

    def __init__(self) -> None:
        program: dict[str, Any] = {}
        exec(block("Find the primary", "python"), program)
        by_dns, by_registryctl = block("Find the primary").splitlines()
        self._locks: dict[str, threading.Lock] = {}
        self._start("library", partial(program["order"], "library"), pause=0.1)
        self._start("dns", partial(self._run, by_dns), pause=0.2)
        self._start("registryctl", partial(self._run, by_registryctl), pause=2)

    def await_writes(self, database: Database, count: int = 1) -> None:
        """Waits until the database has accepted that many further writes of each writer."""
        start = time.time()
        eventually(lambda: [name for name in self._locks if database.writers_since(start).count(name) < count], [])

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        with contextlib.ExitStack() as stack:
            for lock in self._locks.values():
                stack.enter_context(lock)
            yield

    def _start(self, name: str, write: Callable[[], object], pause: float) -> None:
        lock = self._locks[name] = threading.Lock()

        def repeat() -> None:
            while True:
                with lock, contextlib.suppress(psycopg.Error, NoInstanceError):
                    write()
                time.sleep(pause)

        threading.Thread(target=repeat, daemon=True).start()

    def _run(self, command: str) -> None:
        with (WORK / "writers.log").open("ab") as log:
            subprocess.run(["bash", "-c", command], env=ENVIRONMENT, stdout=log, stderr=log, check=False)


class Deployment:
    def __init__(self) -> None:
        self.db1, self.db2 = Database("db1", "10.0.0.11", "a"), Database("db2", "10.0.0.12", "b")
        self.registry = Registry([self.db1.host, self.db2.host, Host("10.0.0.13")])
        variables = {"PGUSER": "postgres", "PGCONNECT_TIMEOUT": "3", "REGISTRY_URLS": ",".join(self.registry.urls)}
        variables["REGISTRY_ADDRESSES"] = ",".join(reversed(self.registry.addresses))
        os.environ.update(variables)
        ENVIRONMENT.update(variables)
        (resolver := DATA / "resolv.conf").write_text(f"nameserver {self.registry.ip('n3')}\n")
        execute("mount", "--bind", resolver, "/etc/resolv.conf")
        self.registry.start()
        self.db1.administer(f"""
            initdb --auth trust --no-locale --encoding UTF8 --no-sync
            echo "{SETTINGS}" >>"$PGDATA/postgresql.conf"
            printf 'host %s all 10.0.0.0/24 trust\\n' all replication >>"$PGDATA/pg_hba.conf"
            pg_ctl start
            psql -c '{SCHEMA}'""")
        self.db2.administer(f'pg_basebackup -h {self.db1.host.ip} -D "$PGDATA" -R -c fast; pg_ctl start')
        for database in self.db1, self.db2:
            database.start_agent()
        eventually(self.registry.roles, {"db1": "holder", "db2": "standby"})
        self.writers = Writers()
        self.promoted_at = 0.0

    def only_the_primary_gets_writes(self) -> None:
        self.writers.await_writes(self.db1, 2)

    def promotion(self) -> None:
        self.db1.administer("pg_ctl stop --mode immediate")
        eventually(self.registry.roles, {"db2": "standby"})
        self._promote(self.db2)

    def return_of_the_old_primary(self) -> str:
        self.db1.administer("pg_ctl start")
        self._expect_no_write(old=self.db1, new=self.db2)
        return "\n" + execute("bash", "-c", block("When the old primary returns"))

    def restart_of_the_holders_agent(self) -> None:
        self.db2.agent.send_signal(signal.SIGUSR1)
        self.db2.agent.wait(60)
        self.db2.agent.log.write_text("")
        self.db2.start_agent()
        eventually(lambda: self.db2.agent.printed("registered, lease"))
        self._expect_no_write(old=self.db1, new=self.db2)

    def old_primary_becomes_a_standby(self) -> None:
        self.db1.administer(block("When the old primary returns", number=1))
        eventually(self.registry.roles, {"db1": "standby", "db2": "holder"})
        eventually(lambda: self.db2.query("select state from pg_stat_replication"), ["streaming"])

    def loss_and_return_of_the_primarys_zone(self) -> None:
        with contextlib.ExitStack() as outage:
            # TCP would deliver a statement of an open connection when the zone returns. The page names that limit.
            with self.writers.paused():
                outage.enter_context(self.db2.host.dropping([network.CONTROLLER, "10.0.0.11", "10.0.0.13"]))
            self._promote(self.db1)
        self._expect_no_write(old=self.db2, new=self.db1)

    def _promote(self, standby: Database) -> None:
        self.promoted_at = time.time()
        standby.administer(block("Promote the standby"))
        eventually(self.registry.roles, {standby.name: "holder"})
        self.writers.await_writes(standby)

    def _expect_no_write(self, old: Database, new: Database) -> None:
        eventually(self.registry.roles, {old.name: "waiting", new.name: "holder"})
        equal(old.query("select pg_is_in_recovery()"), [False])
        self.writers.await_writes(new, 3)
        equal(old.writers_since(self.promoted_at), [])


def main() -> None:
    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(parents=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    network.CONTROLLER = "10.0.0.1"  # the network of the page
    network.set_up()
    execute("mount", "-t", "tmpfs", "tmpfs", DATA)
    del ENVIRONMENT["REGISTRY_CLASS_ARCHIVE"]  # one writer starts registryctl for each write
    with cleanup:
        pair = Deployment()
        for step in (
            pair.only_the_primary_gets_writes,
            pair.promotion,
            pair.return_of_the_old_primary,
            pair.restart_of_the_holders_agent,
            pair.old_primary_becomes_a_standby,
            pair.loss_and_return_of_the_primarys_zone,
        ):
            if all(results):  # each step continues from the one before
                report(step.__name__.replace("_", " "), step)
    print(f"The logs are in {WORK}")
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
