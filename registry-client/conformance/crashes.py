"""Programs that crash or stop in each way that a library can see, and what the history of a real cluster then has."""

import re
import subprocess
import sys

from cluster import Namespace
from harness import LIBRARIES, PATIENCE, WORK, Json, Process, concurrently, equal, eventually, execute

PROGRAMS = LIBRARIES / "conformance/endings"
PLANNED = ""

# For each language and argument of its program, the exit code and the detail of the deregistration.
ENDINGS = {
    "python": {
        "uncaught": (1, "crashed: uncaught LookupError"),
        "with": (1, "crashed: uncaught LookupError"),
        "async-finally": (1, "crashed: uncaught LookupError"),
        "atexit": (1, "crashed: uncaught LookupError"),
        "exit-3": (3, "crashed: exit code 3"),
        "explicit": (0, "crashed: no disk & no luck"),
        "exit-143": (143, PLANNED),
        "interrupt": (0, PLANNED),
        "interrupt-exits-1": (1, PLANNED),
        "handler-exits-15": (15, PLANNED),
        "signal-during-except": (0, PLANNED),
    },
    "node": {
        "uncaught": (1, "crashed: uncaught RangeError"),
        "rejection": (1, "crashed: uncaught RangeError"),
        "handler-stops-server": (0, "crashed: uncaught RangeError"),
        "last-worker": (1, "crashed: uncaught RangeError"),
        "exit-3": (3, "crashed: exit code 3"),
        "exit-code-and-close": (3, "crashed: exit code 3"),
        "explicit": (0, "crashed: no disk & no luck"),
        "recovered": (0, PLANNED),
    },
    "go": {
        "panic": (2, "crashed: panic in main.fail"),
        "server-panic": (2, "crashed: panic in main.fail"),
        "server-error": (1, "crashed: accept tcp ADDRESS: use of closed network connection"),
        "explicit": (0, "crashed: no disk & no luck"),
        "recovered": (0, PLANNED),
        "server-shutdown": (0, PLANNED),
    },
}


def rest_crashes_are_reported_and_planned_stops_are_not(space: Namespace) -> None:
    language, variables = space.driver.language, space.variables() | {"PYTHONPATH": str(LIBRARIES / "python")}
    if language == "go":
        execute("go", "build", "-o", WORK / "endings", ".", cwd=PROGRAMS)
    scripts = {"python": [sys.executable, PROGRAMS / "endings.py"], "node": ["node", PROGRAMS / "endings.mjs"]}

    def read(ending: str, path: str, field: str) -> list[Json]:
        return list(space.cluster.api("GET", f"{space.services}/{ending}/{path}").get(field, []))

    def has_renewed(ending: str) -> bool:
        return any(int(each["renewals"]) for each in read(ending, "instances?with_lease_state=true", "instances"))

    def play(ending: str) -> tuple[int, str]:
        command = [*scripts.get(language, [WORK / "endings"]), ending]
        program = Process(f"{space.name}-{ending}", command, variables, stdin=subprocess.PIPE)
        eventually(lambda: has_renewed(ending))  # so the program knows its lease
        program.communicate(timeout=PATIENCE)
        last, *earlier = read(ending, "history", "entries")
        crashed, drained = last["detail"].startswith("crashed"), len(earlier) > 1
        equal((ending, last["reason"], drained), (ending, "CHANGE_REASON_DEREGISTERED", not crashed))
        return program.returncode, re.sub(r"127\S+\d", "ADDRESS", last["detail"])

    equal(dict(zip(ENDINGS[language], concurrently(play, ENDINGS[language]), strict=True)), ENDINGS[language])
