"""Tests the suite: removes one rule from a copy of a library, and expects the rule's scenario to fail."""

import shutil
import sys
from functools import partial

from harness import LIBRARIES, WORK, Process, concurrently, equal, report

SOURCES = {"python": "python/service_registry/*.py", "node": "node/lib/*.js", "go": "go/*.go"}

# For each scenario and language, a text of the library and its replacement.
MUTATIONS = {
    "choices_follow_the_traffic_rule": {
        "python": ("if not each.held", ""),
        "node": ("!each.held", "true"),
        "go": ("!each.Held", "true"),
    },
    "a_registration_is_repeated_unchanged_on_the_next_node": {
        "python": ("if not self._pending:", "if True:"),
        "node": ("if (!this.#pending)", "if (true)"),
        "go": ("if r.pending == nil", "if true"),
    },
    "a_replaced_registration_reclaims_only_a_vacant_id": {
        "python": ('"if_absent": True', ""),
        "node": ("if_absent: true", ""),
        "go": ('"if_absent": true', ""),
    },
    "a_view_retains_instances_for_one_ttl_after_a_data_loss": {
        "python": ("cluster != self._cluster", "False"),
        "node": ("cluster !== this.#cluster", "false"),
        "go": ("cluster != r.cluster", "false"),
    },
    "one_url_is_retried_on_a_new_connection": {
        "python": ("            self.close_idle()\n            raise", "            raise"),
        "node": ("nodes.length === 1", "false"),
        "go": ("nodes == 1", "false"),
    },
    "every_address_of_a_name_is_tried": {
        "python": ("if node_failed and self._address:", "if False:"),
        "node": ("this.#route?.failed()", "{}"),
        "go": ("r.route.failed()", ""),
    },
    "timeouts_grow": {
        "python": ("timeout *= 2", "timeout *= 1"),
        "node": ("timeoutMs *= 2", "timeoutMs *= 1"),
        "go": ("timeout *= 2", "timeout *= 1"),
    },
}


def expect_failure(language: str, scenario: str) -> None:
    copy = WORK / f"mutant-{language}"
    for directory in language, "conformance":
        shutil.copytree(LIBRARIES / directory, copy / directory, dirs_exist_ok=True)
    old, new = MUTATIONS[scenario][language]
    (file,) = (file for file in copy.glob(SOURCES[language]) if old in file.read_text())
    file.write_text(file.read_text().replace(old, new))
    command = [sys.executable, copy / "conformance/run", "fast", "--languages", language, "--only", scenario]
    suite = Process(f"mutant-{language}-{scenario}", command, {"CONFORMANCE_PATIENCE": "10"})
    equal(suite.wait(), 1)
    assert suite.printed("FAILED", scenario) and suite.printed("AssertionError"), suite.log.read_text()


def run(languages: list[str]) -> None:
    def mutate(language: str) -> None:
        for scenario in MUTATIONS:
            report(f"{language}: a mutant fails {scenario}", partial(expect_failure, language, scenario))

    concurrently(mutate, languages)
