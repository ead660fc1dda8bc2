"""Failover and outcomes with urllib, urllib3, requests and HTTPX."""

import asyncio
import io
import signal
import socket
import ssl
import threading
import time
from contextlib import closing
from http.client import HTTPConnection
from unittest.mock import Mock, patch
from urllib.parse import urlsplit
from urllib.request import urlopen

import httpx
import requests
import urllib3
from fixtures import RegistryTest, free_port
from service_registry import NoInstanceError
from service_registry._redirect import relocate
from service_registry.httpx import AsyncTransport, Transport
from service_registry.requests import Adapter

DATA = bytes(100_000)
WHOLE, ONE_FAILS = ["100000", "100000"], ["100000", "failed"]
SERVICE = "http://payments"


def session(view, **options):
    http = requests.Session()
    http.mount("http://", Adapter(view, **options))
    return http


def client(view, **options):
    return httpx.Client(transport=Transport(view, httpx.HTTPTransport(verify=False, **options)))


def async_client(view, **options):
    return httpx.AsyncClient(transport=AsyncTransport(view, httpx.AsyncHTTPTransport(verify=False, **options)))


def calling(request, **options):
    return lambda view: view.call(lambda it: request(it.uri), **options)


def broken_source():
    yield b"a part"
    raise ConnectionResetError("the caller's own client has gone")


class FailoverTest(RegistryTest):
    def test_a_function_with_a_plain_body_is_repeated(self):
        for name, request in {
            "urllib": lambda uri: urlopen(uri, DATA).read().decode(),
            "urllib3": lambda uri: urllib3.PoolManager().request("POST", uri, body=DATA).data.decode(),
            "requests": lambda uri: requests.post(uri, DATA).text,
            "httpx": lambda uri: httpx.post(uri, content=DATA, verify=False).text,
        }.items():
            with self.subTest(name):
                self.assertEqual(self.uploads(calling(request)), WHOLE)
                self.assertEqual(self.uploads(calling(request, repeat=False)), ONE_FAILS)

    def test_a_function_with_a_stream_or_a_multipart_body_is_not_repeated(self):
        pool = urllib3.PoolManager()
        for name, request in {
            "urllib": lambda uri: urlopen(uri, io.BytesIO(DATA)).read().decode(),
            "urllib3": lambda uri: pool.request("POST", uri, fields={"file": ("name", DATA)}).data.decode(),
            "requests, multipart": lambda uri: requests.post(uri, files={"file": io.BytesIO(DATA)}).text,
            "requests, generator": lambda uri: requests.post(uri, iter([DATA])).text,
            "httpx, multipart": lambda uri: httpx.post(uri, files={"file": io.BytesIO(DATA)}, verify=False).text,
            "httpx, generator": lambda uri: httpx.post(uri, content=iter([DATA]), verify=False).text,
        }.items():
            with self.subTest(name):
                self.assertEqual(self.uploads(calling(request)), ONE_FAILS)

    def test_the_adapters_deliver_every_kind_of_body_whole(self):
        async def chunks():
            yield DATA

        for name, upload in {
            "requests, bytes": lambda view: session(view).post(SERVICE, DATA),
            "requests, file": lambda view: session(view).post(SERVICE, io.BytesIO(DATA)),
            "requests, generator": lambda view: session(view).post(SERVICE, iter([DATA])),
            "requests, multipart": lambda view: session(view).post(SERVICE, files={"file": io.BytesIO(DATA)}),
            "httpx, bytes": lambda view: client(view).post(SERVICE, content=DATA),
            "httpx, generator": lambda view: client(view).post(SERVICE, content=iter([DATA])),
            "httpx, multipart": lambda view: client(view).post(SERVICE, files={"file": io.BytesIO(DATA)}),
            "httpx, async": lambda view: asyncio.run(async_client(view).post(SERVICE, content=chunks())),
        }.items():
            with self.subTest(name):
                self.assertEqual(self.uploads(lambda view, upload=upload: upload(view).text), WHOLE)

    def test_a_body_that_has_been_read_goes_to_no_other_instance(self):
        def source():
            yield b"a part"
            raise ConnectionRefusedError("the source of the body is another server")

        view = self.view(self.backend.uri, f"{self.backend.uri}/other")
        self.assertRaises(OSError, session(view).post, SERVICE, source())
        self.assertRaises(OSError, client(view).post, SERVICE, content=source())

    def test_a_redirected_request_is_not_repeated(self):
        file = io.BytesIO(DATA)
        for name, request in {
            "urllib": lambda uri: urlopen(f"{uri}/away", DATA),
            "urllib3": lambda uri: urllib3.PoolManager().request("POST", f"{uri}/away", body=DATA),
            "requests": lambda uri: requests.post(f"{uri}/away", files={"file": file}),
            "httpx": lambda uri: httpx.post(f"{uri}/away", content=DATA, follow_redirects=True, verify=False),
        }.items():
            with self.subTest(name):
                self.assert_redirect_is_final(calling(request))

    def test_a_redirect_may_leave_the_path_of_the_instance(self):
        for location, expected in {"/api/e": "http://orders/e", "/login?a": "http://a:1/login?a", "e": "e"}.items():
            self.assertEqual(relocate(location, "http://a:1/api", "http", "orders"), expected)

    def test_an_unknown_client_is_repeated_only_if_the_instance_is_unreachable(self):
        def post(uri):
            with closing(HTTPConnection(urlsplit(uri).netloc)) as connection:
                connection.request("POST", urlsplit(uri).path, DATA)
                response = connection.getresponse()
                return post(response.headers["location"]) if response.status == 303 else response.read().decode()

        def in_a_coroutine(request):
            return lambda view: asyncio.run(view.acall(lambda it: asyncio.to_thread(request, it.uri)))

        for through in calling, in_a_coroutine:
            self.assertEqual(self.uploads(through(post)), WHOLE)
            self.assert_redirect_is_final(through(lambda uri: post(f"{uri}/away")))


class AdapterTest(RegistryTest):
    def test_a_redirect_to_the_instance_keeps_the_credentials(self):
        view = self.view(f"{self.backend.uri}/base")
        for http, options in (session(view), {}), (client(view), {"follow_redirects": True}):
            response = http.get(f"{SERVICE}/folder", headers={"authorization": "token"}, **options)
            self.assertEqual((response.text, str(response.url)), ("/base/folder/ token None", f"{SERVICE}/folder/"))

    def test_the_credentials_of_a_bypassed_proxy_do_not_reach_the_instance(self):
        proxies = {"http": f"http://user:secret@127.0.0.1:{free_port()}", "no_proxy": "127.0.0.1"}
        response = session(self.view(self.backend.uri)).get(f"{SERVICE}/folder", proxies=proxies)
        self.assertEqual(response.text, "/folder/ None None")

    def test_a_redirect_repeats_a_body_whole_or_fails(self):
        http, file = session(self.view(self.backend.uri)), io.BytesIO(bytes(7) + DATA)
        file.seek(7)
        self.assertEqual(http.post(f"{SERVICE}/redirect", file).text, "100000")
        self.assertRaises(requests.exceptions.UnrewindableBodyError, http.post, f"{SERVICE}/redirect", iter([DATA]))
        self.assertEqual(self.backend.received, [100_000] * 3)

    def test_an_empty_chunk_does_not_end_an_upload(self):
        self.assertEqual(session(self.view(self.backend.uri)).post(SERVICE, iter([b"", DATA])).text, "100000")

    def test_only_the_name_of_the_service_is_replaced(self):
        view, host = self.view(f"{self.backend.uri}/base/"), self.backend.uri.removeprefix("http://")
        for http in session(view), client(view):
            response = http.get("http://Payments/a%2Fb?c=d")
            self.assertEqual((response.text, str(response.url)), (f"{host}/base/a%2Fb?c=d", f"{SERVICE}/a%2Fb?c=d"))
            self.assertEqual(http.get(SERVICE, headers={"host": "shop"}).text, "shop/base/")
            self.assertEqual(http.get(f"{self.backend.uri}/direct").text, f"{host}/direct")

    def test_a_relative_redirect_stays_with_the_service(self):
        view = self.view(self.backend.uri)
        self.assertEqual(session(view).get(f"{SERVICE}/redirect").url, f"{SERVICE}/target")
        self.assertEqual(client(view).get(f"{SERVICE}/redirect", follow_redirects=True).url, f"{SERVICE}/target")

    def test_https_is_never_downgraded(self):
        view = self.view(self.backend.uri)
        (http := requests.Session()).mount("https://payments/", Adapter(view))
        self.assertRaises(requests.ConnectionError, http.get, "https://payments/", timeout=0.2)
        self.assertRaises(httpx.TransportError, client(view).get, "https://payments/", timeout=0.2)

    def test_no_proxy_applies_to_the_instance(self):
        view = self.view_with_a_dead_instance()
        proxies = {"http": view.instances[1].uri, "no_proxy": "127.0.0.1"}
        self.assertEqual(session(view).get(SERVICE, proxies=proxies).status_code, 200)

    def test_a_missing_instance_is_a_connection_error(self):
        view = self.view()
        for http, expected in (session(view), requests.ConnectionError), (client(view), httpx.ConnectError):
            with self.assertRaises(expected) as raised:
                http.get(SERVICE)
            self.assertIsInstance(raised.exception.__cause__, NoInstanceError)


class OutcomeTest(RegistryTest):
    def test_a_response_is_a_success(self):
        self.assert_outcomes(
            "success",
            urllib=calling(lambda uri: urlopen(f"{uri}/404")),
            raised=calling(lambda uri: requests.get(f"{uri}/500").raise_for_status()),
            adapter=lambda view: session(view).get(f"{SERVICE}/500"),
            transport=lambda view: client(view).get(f"{SERVICE}/500"),
            abandoned=lambda view: (session(view).get(SERVICE, stream=True).status_code, view.choose()),
        )

    def test_the_status_503_is_a_failure(self):
        self.assert_outcomes(
            "failure",
            urllib=calling(lambda uri: urlopen(f"{uri}/503")),
            returned=calling(lambda uri: requests.get(f"{uri}/503")),
            adapter=lambda view: session(view).get(f"{SERVICE}/503"),
            transport=lambda view: client(view).get(f"{SERVICE}/503"),
            asynchronous=lambda view: asyncio.run(async_client(view).get(f"{SERVICE}/503")),
        )

    def test_a_deadline_is_a_failure_whichever_mechanism_sets_it(self):
        def with_alarm(uri):
            def interrupt(*_):
                raise RuntimeError("an error of an unknown framework")

            self.addCleanup(signal.signal, signal.SIGALRM, signal.signal(signal.SIGALRM, interrupt))
            with socket.create_connection(self.backend.server_address) as connection:
                signal.setitimer(signal.ITIMER_REAL, 0.2)
                connection.makefile().readline()

        def with_wait_for(path):
            return lambda view: asyncio.run(asyncio.wait_for(async_client(view).get(SERVICE + path), 0.5))

        def acquire(uri):  # not the function of a semaphore
            return urlopen(f"{uri}/hang", timeout=0.02)

        self.assert_outcomes(
            "failure",
            urllib=calling(acquire),
            requests=calling(lambda uri: requests.get(f"{uri}/hang", timeout=0.02)),
            httpx=calling(lambda uri: httpx.get(f"{uri}/hang", timeout=0.02, verify=False)),
            alarm=calling(with_alarm),
            wait_for=with_wait_for("/hang"),
            adapter_in_the_body=lambda view: session(view).get(f"{SERVICE}/stall", timeout=0.1),
            streamed=lambda view: session(view).get(f"{SERVICE}/stall", timeout=0.1, stream=True).content,
            transport_in_the_body=lambda view: client(view).get(f"{SERVICE}/stall", timeout=0.1),
            wait_for_in_the_body=with_wait_for("/stall"),
        )

    def test_a_connect_failure_counts_if_a_deadline_ends_the_test_connection(self):
        async def refused(_):
            asyncio.current_task().cancel()  # takes effect in the next wait
            raise ConnectionRefusedError

        async def cancelled(view):
            ended = threading.Event()  # asyncio would not wait for a test connection that has already been made
            with patch("socket.create_connection", side_effect=lambda *_: ended.wait() and Mock()):
                try:
                    await view.acall(refused)
                finally:
                    ended.set()

        def interrupted(view):
            with patch("socket.create_connection", side_effect=RuntimeError("the alarm of a framework")):
                view.call(Mock(side_effect=ConnectionRefusedError))

        self.assert_outcomes("failure", cancelled=lambda view: asyncio.run(cancelled(view)), alarm=interrupted)

    def test_an_error_of_the_caller_is_not_counted(self):
        def with_a_full_pool(view):
            http = client(view, limits=httpx.Limits(max_connections=1))
            with http.stream("GET", f"{self.backend.uri}/stall"):
                http.get(SERVICE, timeout=0.02)

        async def with_a_deadline_in_a_full_pool(view):
            http = async_client(view, limits=httpx.Limits(max_connections=1))
            async with http.stream("GET", f"{self.backend.uri}/stall"):
                await asyncio.wait_for(http.get(SERVICE), 0.15)

        async def with_a_deadline_at_a_semaphore(view):
            await asyncio.wait_for(view.acall(lambda it: asyncio.Semaphore(0).acquire()), 0.15)

        def stalled_source():
            class Timeout(BaseException):  # as gevent's
                pass

            yield b"a part"
            time.sleep(0.01)
            raise Timeout

        self.assert_outcomes(
            "none",
            stalled_body=lambda view: session(view).post(SERVICE, stalled_source()),
            semaphore=lambda view: asyncio.run(with_a_deadline_at_a_semaphore(view)),
            urllib_header=calling(lambda uri: urlopen(f"{uri}/a b")),
            requests_header=calling(lambda uri: requests.get(uri, headers={"note": "two\nlines"})),
            httpx_header=lambda view: client(view).get(SERVICE, headers={"note": "two\nlines"}),
            missing_file=calling(lambda uri: open("/no/such/file")),
            pool=with_a_full_pool,
            deadline_in_the_pool=lambda view: asyncio.run(with_a_deadline_in_a_full_pool(view)),
            adapter_body=lambda view: session(view).post(SERVICE, broken_source()),
            transport_body=lambda view: client(view).post(SERVICE, content=broken_source()),
        )

    def test_an_unknown_error_is_no_success(self):
        self.assert_outcomes("none", unknown=calling(lambda uri: {}[uri]))


class CancellationTest(RegistryTest):
    def cancel(self, view, delays, request=lambda it: asyncio.Event().wait()):
        """Starts one call for each delay, cancels each after its delay on a manual clock, and counts the failures."""

        async def run():
            calls = [asyncio.ensure_future(view.acall(request)) for _ in delays]
            await asyncio.sleep(0)
            for call, delay in zip(calls, delays, strict=True):
                clock.monotonic.return_value += delay
                call.cancel()
                await asyncio.wait([call])

        with patch("service_registry._call.time") as clock:
            clock.monotonic.return_value = 0
            asyncio.run(run())
        return sum(each.failures for each in view._balancer._histories.values())

    def test_a_burst_counts_once(self):
        self.assertEqual(self.cancel(self.view("http://a", "http://b"), [1] + [0.01] * 9), 1)

    def test_separate_cancellations_all_count(self):
        self.assertEqual(self.cancel(self.view("http://a", "http://b"), [0.125] * 10), 10)

    def test_an_early_cancellation_is_ignored_during_a_tls_read(self):
        async def read(instance):  # as in anyio and gevent
            try:
                raise ssl.SSLWantReadError
            except ssl.SSLWantReadError:
                await asyncio.Event().wait()

        self.assertEqual(self.cancel(self.view("http://a"), [0.09], read), 0)

    def test_an_early_cancellation_is_ignored_in_httpx(self):
        async def run(view):
            call = asyncio.ensure_future(async_client(view).get(f"{SERVICE}/stall"))
            await asyncio.wait([call], timeout=0.2)
            clock.monotonic.return_value = 0.09
            call.cancel()
            await call

        with patch("service_registry._call.time") as clock:
            clock.monotonic.return_value = 0
            self.assert_outcomes("none", transport=lambda view: asyncio.run(run(view)))
