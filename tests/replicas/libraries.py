"""Builds a driver for each client library under test."""

import sys
from pathlib import Path

from clients import JAVA, Library
from harness import LIBRARIES, WORK, execute

JARS = "registry-cli/target/dist/lib"
JAVAC = ["javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-encoding", "UTF-8"]


def libraries_of(checkout: Path) -> list[Library]:
    drivers = checkout / "registry-client/conformance/drivers"
    execute("go", "build", "-o", WORK / "driver", ".", cwd=drivers)
    python_path = f"PYTHONPATH={checkout}/registry-client/python"
    return [
        Library("java", java_driver(checkout / JARS / "*")),
        Library("python", ["env", python_path, sys.executable, drivers / "driver.py"]),
        Library("node", ["node", drivers / "driver.mjs"]),
        Library("go", [WORK / "driver"]),
    ]


def java_driver(class_path: Path) -> list[object]:
    """Compiles the Java driver, and returns the command that runs it."""
    source = Path(__file__).resolve().with_name("DefaultsDriver.java")
    execute(*JAVAC, "-cp", class_path, "-d", WORK / "classes", source)
    logging = f"-Dlogback.configurationFile={LIBRARIES}/conformance/drivers/logback.xml"
    return [*JAVA, logging, "-cp", f"{WORK}/classes:{class_path}", "DefaultsDriver"]
