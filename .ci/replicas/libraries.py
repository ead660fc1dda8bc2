"""Builds a driver for each client library under test."""

from __future__ import annotations

import sys
from pathlib import Path

from harness import CHECKOUT, LIBRARIES, WORK, execute

JARS = "registry-cli/target/dist/lib"
JAVAC = ["javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-encoding", "UTF-8"]


def driver_commands(released: Path, oldest_commit: str) -> dict[str, list[object]]:
    """`released` is a built checkout of 1.1.0, and `oldest_commit` is that of 1.0.0."""
    oldest = compile_client(oldest_commit, released)
    execute(*JAVAC, "-cp", oldest, "-d", WORK / "classes", Path(__file__).resolve().with_name("DefaultsDriver.java"))
    drivers = released / "registry-client/conformance/drivers"
    execute("go", "build", "-o", WORK / "driver", ".", cwd=drivers)

    def java(class_path: object) -> list[object]:
        flags = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", f"-Dlogback.configurationFile={drivers}/logback.xml"]
        return ["java", *flags, "-cp", f"{WORK}/classes:{class_path}", "DefaultsDriver"]

    return {
        "java-1.0.0": java(oldest),
        "java-1.1.0": java(released / JARS / "*"),
        "java-current": java(CHECKOUT / JARS / "*"),
        "python-1.1.0": ["env", f"PYTHONPATH={released}/registry-client/python", sys.executable, drivers / "driver.py"],
        "node-1.1.0": ["node", drivers / "driver.mjs"],
        "go-1.1.0": [WORK / "driver"],
    }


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
