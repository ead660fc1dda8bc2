"""Runs the phases of callers.py with Spring Cloud Netflix and a Eureka server on their defaults, for comparison."""
import os

from callers import CANARY, Deployment
from stage import call, java, launch, perform, soon


def trial() -> None:
    # Like the nodes in callers.py, the server has its default JVM options.
    server = [argument for argument in java("eureka-server", "EurekaServer") if not argument.startswith("-X")]
    launch("eureka", *server, "--server.port=8761", env={**os.environ, "JDK_JAVA_OPTIONS": ""})
    soon(lambda: call("http://127.0.0.1:8761/eureka/apps"))
    weight = "--eureka.instance.metadata-map.weight"
    deployment = Deployment("with-netflix", lambda port: [f"{weight}={11 if port == CANARY else 100}"])
    deployment.roll()
    deployment.canary_shares()
    deployment.hang()
    deployment.crash()


if __name__ == "__main__":
    perform(trial)
