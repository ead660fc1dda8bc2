"""aiohttp, gevent, and the life cycle of real servers. The lane `frameworks` installs them."""

import asyncio
import contextlib
import io
import os
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path
from urllib.request import urlopen

import aiohttp
from fixtures import RegistryTest, eventually, free_port

DATA = bytes(100_000)
IMPORTS = "from service_registry import Client, InstanceSpec, host_port\n"

# Each application finishes its start-up when the file "go" exists.
ASGI = """
import asyncio, os
async def app(scope, receive, send):
    await receive()
    if scope["type"] == "lifespan":
        open("starting", "w")
        while not os.path.exists("go"):
            await asyncio.sleep(0.02)
        await send({"type": "lifespan.startup.complete"})
        await receive()
        return await send({"type": "lifespan.shutdown.complete"})
    await send({"type": "http.response.start", "status": 200})
    await asyncio.Event().wait()
"""
WSGI = """
import os, time
from service_registry import Client
view = Client().view("payments")
view.wait()
open("starting", "w")
while not os.path.exists("go"):
    time.sleep(0.02)
def app(environ, start):
    start("200 OK", [])
    return [view.choose().instance.uri.encode()]
"""


def with_aiohttp(request, timeout=None, **options):
    async def call(view):
        async with aiohttp.ClientSession(connector=aiohttp.TCPConnector(**options)) as http:
            response = await asyncio.wait_for(view.acall(lambda it: request(http, it.uri)), timeout)
            return await response.text()

    return lambda view: asyncio.run(call(view))


class AiohttpTest(RegistryTest):
    def test_only_a_plain_body_is_repeated(self):
        for name, body, expected in [
            ("bytes", lambda: {"data": DATA}, ["100000", "100000"]),
            ("json", lambda: {"json": {"a": 1}}, ["0", "0"]),
            ("form", lambda: {"data": {"a": "b"}}, ["0", "0"]),
            ("file", lambda: {"data": io.BytesIO(DATA)}, ["100000", "failed"]),
            ("multipart", lambda: {"data": {"file": io.BytesIO(DATA)}}, ["100000", "failed"]),
        ]:
            with self.subTest(name):
                upload = with_aiohttp(lambda http, uri, body=body: http.post(uri, **body()))
                self.assertEqual(self.uploads(upload), expected)

    def test_a_redirected_request_is_not_repeated(self):
        self.assert_redirect_is_final(with_aiohttp(lambda http, uri: http.post(f"{uri}/away", data=DATA)))

    def test_outcomes(self):
        async def in_a_full_pool(http, uri):
            async with http.get(f"{uri}/stall"):
                await http.get(uri)

        total = aiohttp.ClientTimeout(0.2)
        self.assert_outcomes(
            "failure",
            total=with_aiohttp(lambda http, uri: http.get(f"{uri}/hang", timeout=total)),
            wait_for=with_aiohttp(lambda http, uri: http.get(f"{uri}/hang"), 0.5),
            status=with_aiohttp(lambda http, uri: http.get(f"{uri}/503", raise_for_status=True)),
        )
        not_found = with_aiohttp(lambda http, uri: http.get(f"{uri}/404", raise_for_status=True))
        self.assert_outcomes("success", status=not_found)
        self.assert_outcomes(
            "none",
            header=with_aiohttp(lambda http, uri: http.get(uri, headers={"note": "two\nlines"})),
            pool=with_aiohttp(in_a_full_pool, 1, limit=1),
        )


class ServerTest(RegistryTest):
    def setUp(self):
        super().setUp()
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.port = free_port()
        self.uri = f"http://127.0.0.1:{self.port}"
        self.registry.uris = ["http://old"]

    def start(self, application, *command):
        (self.directory / "app.py").write_text(application)
        variables = {**os.environ, "REGISTRY_URLS": self.registry.uri, "XDG_RUNTIME_DIR": str(self.directory)}
        output = self.enterContext((self.directory / "log").open("w"))
        self.process = subprocess.Popen(
            command, cwd=self.directory, env=variables, stdout=output, stderr=output, start_new_session=True
        )
        self.addCleanup(self.kill)

    def log(self):
        return (self.directory / "log").read_text()

    def kill(self):
        if self.process.returncode is None:
            print(self.log())
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def configure_gunicorn(self, weight=100):
        (self.directory / "gunicorn.conf.py").write_text(
            f"{IMPORTS}from service_registry.gunicorn import hooks\nbind = '127.0.0.1:{self.port}'\nworkers = 2\n"
            f"spec = InstanceSpec('orders', 'http://' + bind, weight={weight}, ttl=1)\n"
            "when_ready, post_worker_init, on_exit = hooks(Client(), spec)"
        )

    def start_uwsgi(self, *options):
        command = ["uwsgi", "--http-socket", f"127.0.0.1:{self.port}", "--module", "app:app", "--processes", "2"]
        program = f"exit(run({[*command, *options]}, Client(), InstanceSpec('orders', '{self.uri}')))"
        self.start(WSGI, sys.executable, "-c", f"{IMPORTS}from service_registry.uwsgi import run\n{program}")

    def finish_start_up(self, weight=100):
        eventually((self.directory / "starting").exists)
        self.assertNotIn("UP", [status for _, status, _ in self.registry.listed()])
        (self.directory / "go").touch()
        eventually(self.registry.listed, [(self.uri, "UP", weight)])

    def reload_slowly(self, weight=100):
        for name in "go", "starting":
            (self.directory / name).unlink()
        self.process.send_signal(signal.SIGHUP)
        eventually(self.registry.listed, [(self.uri, "DOWN", 100)])
        self.finish_start_up(weight)
        self.assertEqual(self.registry.events, ["register", "DOWN", "register"])

    def expect_workers_to_follow(self):
        for uri in "http://old", "http://new":
            self.registry.uris = [uri]
            eventually(lambda: {urlopen(self.uri, timeout=30).read().decode() for _ in range(20)}, {uri})

    def stop(self):
        self.process.terminate()
        eventually(lambda: [status for _, status, _ in self.registry.listed()], ["DRAINING"])
        self.assertIn(self.process.wait(60), (0, -signal.SIGTERM))
        self.assertEqual((self.registry.listed(), self.registry.events[-1]), ([], "deregister"))
        self.assertFalse("Traceback" in self.log(), self.log())

    def test_gunicorn_is_healthy_only_after_each_lifespan_start(self):
        self.configure_gunicorn()
        self.start(ASGI, "gunicorn", "--worker-class=uvicorn.workers.UvicornWorker", "app:app")
        self.finish_start_up()
        self.configure_gunicorn(weight=7)
        self.reload_slowly(weight=7)
        self.stop()

    def test_gunicorn_follows_a_new_address(self):
        self.configure_gunicorn()
        self.start(WSGI, "gunicorn", "--threads=2", "app:app")
        self.finish_start_up()
        self.port = free_port()
        self.configure_gunicorn()
        self.process.send_signal(signal.SIGHUP)
        eventually(self.registry.listed, [(f"http://127.0.0.1:{self.port}", "UP", 100)])
        self.stop()

    def test_gunicorn_reports_workers_that_fail_to_boot_as_a_crash(self):
        self.configure_gunicorn()
        self.start(WSGI, "gunicorn", "app:app")
        self.finish_start_up()
        (self.directory / "app.py").write_text("raise ImportError")
        self.process.send_signal(signal.SIGTTIN)  # adds a worker
        self.assertEqual((self.process.wait(60), self.registry.events), (3, ["register", "crashed: exit code 3"]))

    def test_uwsgi_reports_the_death_of_its_master_as_a_crash(self):
        self.start_uwsgi("--pidfile", "pid")
        self.finish_start_up()
        os.kill(int((self.directory / "pid").read_text()), signal.SIGKILL)
        self.process.wait(60)
        self.assertEqual(self.registry.events, ["register", "crashed: signal SIGKILL (exit code 137)"])

    def check_gevent_with_preload(self, application):
        self.configure_gunicorn()
        self.start(application, "gunicorn", "--worker-class=gevent", "--preload", "--max-requests=15", "app:app")
        self.finish_start_up()
        self.expect_workers_to_follow()
        eventually(lambda: bool(urlopen(self.uri, timeout=30).read()) and self.log().count("Booting worker") > 4)
        eventually(lambda: len(self.registry.renewal_ports) > 5)
        self.stop()

    def test_gevent_with_a_patch_before_the_fork(self):
        self.check_gevent_with_preload(f"from gevent import monkey; monkey.patch_all(){WSGI}")

    def test_gevent_with_a_patch_after_the_fork(self):
        self.check_gevent_with_preload(WSGI)

    def test_uwsgi_with_respawned_workers(self):
        self.start_uwsgi("--threads", "2", "--max-requests", "10", "--min-worker-lifetime", "0")
        self.finish_start_up()
        self.expect_workers_to_follow()
        self.reload_slowly()
        self.stop()

    def test_uwsgi_with_lazy_apps(self):
        self.start_uwsgi("--lazy-apps")
        self.finish_start_up()
        self.expect_workers_to_follow()
        self.stop()

    def test_uvicorn_on_ipv6_stops_despite_an_endless_response(self):
        self.uri = f"http://[::1]:{self.port}"
        program = f"""
import uvicorn, service_registry.uvicorn as adapter
adapter.MAX_SHUTDOWN_TIME = 1
spec = InstanceSpec("orders", "http://" + host_port("[::1]", {self.port}))
adapter.Server(uvicorn.Config("app:app", "[::1]", {self.port}, log_level="critical"), Client(), spec).run()
"""
        self.start(ASGI, sys.executable, "-c", IMPORTS + program)
        self.finish_start_up()
        with socket.create_connection(("::1", self.port)) as connection:
            connection.sendall(b"GET / HTTP/1.1\r\nhost: orders\r\n\r\n")
            connection.recv(1)
            self.stop()
