import os
import sys

from service_registry import Client, InstanceSpec, host_port
from service_registry.uwsgi import run

bind = host_port(os.environ["HOST"], os.environ["PORT"])
command = ["uwsgi", "--http-socket", bind, "--add-header", "Connection: close", "--processes", "2", "--module", "relay"]
sys.exit(run(command, Client(), InstanceSpec(os.environ["SERVICE"], f"http://{bind}")))
