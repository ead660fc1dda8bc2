"""Builds a driver for each client library under test."""

from __future__ import annotations

import sys
from pathlib import Path

from clients import JAVA, Library
from harness import CHECKOUT, LIBRARIES, WORK, execute
from network import BALANCER_NAMES

JARS = "registry-cli/target/dist/lib"
JAVAC = ["javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-encoding", "UTF-8"]


def libraries_of(checkout: Path) -> list[Library]:
    compile_driver(checkout / JARS / "*")
    return [Library(language, command) for language, command in driver_commands(checkout, "driver").items()]


def released_libraries(released: Path, oldest_commit: str) -> list[Library]:
    """`released` is a built checkout of 1.1.0, and `oldest_commit` is that of 1.0.0.

    These libraries do not try every address of a name, so they use only the second load balancer.
    """
    oldest = compile_client(oldest_commit, released)
    compile_driver(oldest)  # replaces the current one, so that it uses only the oldest API
    commands = {f"{language}-1.1.0": each for language, each in driver_commands(released, "driver-1.1.0").items()}
    commands["java-1.0.0"] = java_driver(oldest)
    return [Library(name, command, BALANCER_NAMES[1]) for name, command in commands.items()]


def driver_commands(checkout: Path, go_program: str) -> dict[str, list[object]]:
    drivers = checkout / "registry-client/conformance/drivers"
    execute("go", "build", "-o", WORK / go_program, ".", cwd=drivers)
    return {
        "java": java_driver(checkout / JARS / "*"),
        "python": ["env", f"PYTHONPATH={checkout}/registry-client/python", sys.executable, drivers / "driver.py"],
        "node": ["node", drivers / "driver.mjs"],
        "go": [WORK / go_program],
    }


def java_driver(class_path: object) -> list[object]:
    logging = f"-Dlogback.configurationFile={LIBRARIES}/conformance/drivers/logback.xml"
    return [*JAVA, logging, "-cp", f"{WORK}/classes:{class_path}", "DefaultsDriver"]


def compile_driver(class_path: object) -> None:
    source = Path(__file__).resolve().with_name("DefaultsDriver.java")
    execute(*JAVAC, "-cp", class_path, "-d", WORK / "classes", source)


def compile_client(commit: str, released: Path) -> str:
    """Returns a class path with the Java client of the commit, and the messages and dependencies of `released`."""
    jars = ":".join(str(jar) for jar in (released / JARS).iterdir() if not jar.match("registry-client-*"))
    classes = LIBRARIES / f"target/client-{commit}"
    if not classes.exists():
        sources = "registry-client/src/main/java"
        execute("git", "archive", "-o", WORK / "client.tar", commit, sources, cwd=CHECKOUT)
        execute("tar", "-xf", "client.tar", "--exclude=client/metrics")  # needs Micrometer
        execute(*JAVAC, "-cp", jars, "-d", "compiled", *(WORK / sources).rglob("*.java"))
        (WORK / "compiled").rename(classes)
    return f"{classes}:{jars}"
