"""Runs the phases of callers.py with Spring Cloud Netflix and a Eureka server on their defaults, for comparison."""
from callers import CANARY, Deployment
from stage import call, java, launch, perform, soon


def trial() -> None:
    launch("eureka", *java("eureka-server", "EurekaServer"), "--server.port=8761")
    soon(lambda: call("http://127.0.0.1:8761/eureka/apps"))
    weight = "--eureka.instance.metadata-map.weight"
    deployment = Deployment("with-netflix", lambda port: [f"{weight}={11 if port == CANARY else 100}"])
    deployment.roll()
    deployment.canary_shares()
    deployment.hang()
    deployment.crash()


if __name__ == "__main__":
    perform(trial)
