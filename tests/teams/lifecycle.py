"""The steps of ./run. The page is written for the team shop, and runs for the team pay with the two names exchanged."""

import re
import shutil
import signal
import sys

from clients import interop_program
from cluster import CA, Cluster
from harness import (
    CHECKOUT,
    ENVIRONMENT,
    WORK,
    Json,
    Process,
    cleanup,
    concurrently,
    equal,
    eventually,
    execute,
    report,
    results,
)
from readers import AGENT_SECRET, HOST, IDS, LANGUAGES, Team, get, ids_in, ids_of, resolve
from sessions import build_driver

PAGE = (CHECKOUT / "docs/guides/teams.md").read_text()
CODE_BLOCK = re.compile(r"(?ms)^```(\w*)\n(.*?)^```")
# The commands of each section that has any.
SECTIONS = {
    section.split("\n")[0]: "".join(text for kind, text in CODE_BLOCK.findall(section) if not kind)
    for section in PAGE.split("\n## ")[1:]
}
EXCHANGED = {"shop": "pay", "pay": "shop", "8080": "9080"}


class Registry(Cluster):
    def _configuration(self, node: str) -> Json:
        apis = {"dns": {"enabled": True}, "xds": {"enabled": True}, "eureka": {"enabled": True, "namespace": "shop"}}
        return super()._configuration(node) | apis


class Company:
    def __init__(self) -> None:
        self.registry = Registry(size=1, consul=True)
        self.node = self.registry.urls[0]
        operator = {"ADDRESSES": self.registry.addresses[0], "CA": CA, "TOKEN_FILE": self.registry.token_file}
        ENVIRONMENT["XDG_STATE_HOME"] = str(WORK / "state")
        ENVIRONMENT.update({f"REGISTRY_{name}": str(value) for name, value in operator.items()})
        self.teams = self.shop, self.pay = Team("shop", self.registry), Team("pay", self.registry)
        self.followed: set[str] = set()
        self.registry.start()

    def two_teams_are_added(self) -> None:
        for section in "Add the team", "Name the namespace":
            concurrently(lambda team, section=section: self._follow(section, team), self.teams)
        AGENT_SECRET.write_text("the-secret-of-the-agents")
        Process("backends", [*interop_program("grpc-xds", "XdsBackends"), *IDS], {})
        # Both teams share this agent. It has the operator's token, which it must not lend to its callers.
        Process("consul-agent", ["registryctl", "agent", "--consul", "--consul-data-dir", WORK / "consul"], {})
        commands = {language: build_driver(language) for language in LANGUAGES}
        concurrently(lambda team: team.start(commands), self.teams)

    def each_team_gets_only_its_own_instances(self) -> str:
        for team in self.teams:
            self._expect(team, team.name, granted=True)
        self._expect(self.shop, "pay", granted=False)
        self._expect(self.pay, "shop", granted=False)
        for team in self.teams:
            self._expect_lists(team, team.name)
            equal(resolve(team.name), [])
        return f"through {', '.join(sorted(self.shop.readers))}"

    def a_shared_service_is_visible_in_one_direction(self) -> None:
        self._follow("Share a service", self.pay)
        self._expect(self.pay, "shop", granted=True)
        self._expect(self.shop, "pay", granted=False)
        self._expect_lists(self.pay, "shop", "pay")
        self._expect_lists(self.shop, "shop")

    def and_then_in_both(self) -> None:
        self._follow("Share a service", self.shop)
        self._expect(self.shop, "pay", granted=True)
        self._expect_lists(self.shop, "shop", "pay")

    def dns_shows_only_the_published_service(self) -> None:
        for team in self.teams:
            equal(self._follow("Publish it to DNS and Prometheus", team).splitlines()[-1], HOST)
            equal([set(resolve(team.name)), resolve(EXCHANGED[team.name])], [ids_of(team.name), []])

    def a_rotated_token_keeps_its_permissions(self) -> None:
        execute("registryctl", "grant", "revoke", "anonymous")
        for team in self.teams:
            old = team.token_file.read_text().strip()
            self._follow("Rotate a token", team)
            assert team.token_file.read_text().strip() != old
            equal(ids_in(get(f"{self.node}/prometheus/sd?namespace=*", old)), set(IDS.values()))
            self._expect_lists(team, "shop", "pay")

    def only_the_instance_without_a_lease_is_an_old_entry(self) -> None:
        for team in self.teams:
            equal(ids_in(self._follow("Find old entries", team)), {f"{team.name}-1"})

    def removing_a_team_leaves_the_other_intact(self) -> None:
        self.shop.stop()
        self._follow("Remove the team", self.shop)
        self._expect(self.pay, "pay", granted=True)
        self._expect_remaining("pay")

    def nothing_is_left_of_either_team(self) -> None:
        self.pay.stop()
        self._follow("Remove the team", self.pay)
        self._expect_remaining()
        equal(self.followed, {section for section, commands in SECTIONS.items() if commands})

    def _follow(self, section: str, team: Team) -> str:
        """Runs the commands of a section, and returns their output."""
        commands = SECTIONS[section]
        if team is self.pay:
            commands = re.sub("|".join(EXCHANGED), lambda word: EXCHANGED[word[0]], commands)
        self.followed.add(section)
        output = execute("bash", "-ec", commands)
        with (WORK / "page.log").open("a") as log:
            log.write(f"{commands}{output}\n")
        return output

    def _expect(self, team: Team, namespace: str, granted: bool) -> None:
        """Waits until each reader of the team returns all instances of the namespace, or none."""

        def find_fault(name: str) -> str:
            def matches() -> object:
                found = ids_in(result := team.readers[name](namespace))
                assert found <= ids_of(namespace), f"{name} of {team.name} mixes the namespaces: {result}"
                return found == expected or f"{name} of {team.name} for {namespace}: {result}"

            try:
                eventually(matches)
            except AssertionError as error:
                return str(error)
            return ""

        expected = ids_of(namespace) if granted else set()
        faults = [fault for fault in concurrently(find_fault, team.readers) if fault]
        assert not faults, "\n".join(faults)

    def _expect_remaining(self, *names: str) -> None:
        """Checks that the operator sees the instances and the grants of these teams only."""
        targets = get(f"{self.node}/prometheus/sd?namespace=*", self.registry.token_file.read_text())
        equal(ids_in(targets), {each for name in names for each in ids_of(name)})
        equal(set(re.findall("shop|pay", str(self.registry.api("GET", "/v1/grants")))), set(names))

    def _expect_lists(self, team: Team, *namespaces: str) -> None:
        """Checks the requests that name no namespace, or all."""
        visible = {each for namespace in namespaces for each in ids_of(namespace)}
        equal(ids_in(team.get(f"{self.node}/prometheus/sd?namespace=*")), visible)
        eventually(lambda: ids_in(team.get(f"{self.node}/eureka/apps")), visible & ids_of("shop"))
        for path in "/services", "/services?format=addresses", "/discover/web":
            equal(re.findall(f"{HOST}|total_instances", team.get(self.node + path)), [])


def main() -> None:
    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(parents=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    assert not execute("ip", "link", "show", "up"), "this is not a new network namespace; use tests/teams/run"
    execute("ip", "link", "set", "lo", "up")
    execute("ip", "address", "add", HOST, "dev", "lo")
    del ENVIRONMENT["REGISTRY_CLASS_ARCHIVE"]  # registryctl starts about fifty times
    with cleanup:
        company = Company()
        for step in (
            company.two_teams_are_added,
            company.each_team_gets_only_its_own_instances,
            company.a_shared_service_is_visible_in_one_direction,
            company.and_then_in_both,
            company.dns_shows_only_the_published_service,
            company.a_rotated_token_keeps_its_permissions,
            company.only_the_instance_without_a_lease_is_an_old_entry,
            company.removing_a_team_leaves_the_other_intact,
            company.nothing_is_left_of_either_team,
        ):
            if all(results):  # each step continues from the one before
                report(step.__name__.replace("_", " "), step)
    print(f"The logs are in {WORK}")
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
