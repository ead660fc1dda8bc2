import os

from service_registry import Client, InstanceSpec, host_port
from service_registry.gunicorn import hooks

bind = host_port(os.environ["HOST"], os.environ["PORT"])
workers = 2
keepalive = 60
graceful_timeout = 3  # the gevent worker also waits for idle connections
when_ready, post_worker_init, on_exit = hooks(Client(), InstanceSpec(os.environ["SERVICE"], f"http://{bind}"))
