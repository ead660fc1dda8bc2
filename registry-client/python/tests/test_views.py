"""Views and credentials in processes that fork, lose a thread or are denied."""

import json
import os
import ssl
import sys
import tempfile
import threading
import time
import types
import unittest
from pathlib import Path
from unittest.mock import patch

from fixtures import HEADER, Handler, RegistryTest, Server, eventually
from service_registry import Client, InstanceSpec, host_port
from service_registry._credentials import Reloaded

OLD, NEW = "http://127.0.0.1:1", "http://127.0.0.1:2"


def uris(view):
    return [each.uri for each in view.instances]


class ViewTest(RegistryTest):
    def test_a_blank_namespace_is_an_error(self):
        with self.assertRaisesRegex(ValueError, "namespace"):
            Client(namespace="")
        with patch.dict(os.environ, REGISTRY_NAMESPACE=""), self.assertRaisesRegex(ValueError, "namespace"):
            Client()

    def test_a_new_process_is_noticed_without_fork_hooks(self):
        view = self.view(OLD)
        registration = self.client.register(InstanceSpec("orders", OLD))
        self.addCleanup(registration._abandon)
        registration.wait()
        self.registry.accepts_watches.clear()  # reading `stale` starts a new watch, which must not sync first
        # To the library, a changed process id looks like the child of a fork in C. Its old thread must end too.
        with patch("os.getpid", return_value=os.getpid() + 1):
            self.assertTrue(view.stale)
            self.assertEqual(registration.state, "closed")
            self.registry.accepts_watches.set()
            self.registry.uris = [NEW]
            eventually(lambda: uris(view), [NEW])

    def test_an_inherited_view_without_instances_waits_for_current_ones(self):
        view = self.view()
        self.registry.uris, self.registry.watch_delay = [NEW], 0.1
        with patch("os.getpid", return_value=os.getpid() + 1), patch("service_registry._view.MAX_CATCH_UP", 0.01):
            self.assertEqual(view.choose().instance.uri, NEW)

    def test_a_closed_socket_does_not_fail_the_new_process(self):
        view = self.view(OLD)
        with patch("os.getpid", return_value=os.getpid() + 1), patch("os.close", side_effect=ValueError):  # as gevent
            self.assertEqual(uris(view), [OLD])

    def test_views_take_turns_during_an_outage_and_resume_together(self):
        count, resumes, outage = 20, [], threading.Event()
        failures = 2 * count + 6  # each view tries the two other nodes, and two rounds of three attempts follow
        synced = f"event: synced\nid: 1\ndata: {json.dumps({'synced': {'header': HEADER}})}\n\n"

        class Node(Handler):
            def do_GET(self):
                if "last-event-id" not in self.headers:
                    self.respond(synced, length=1 << 20, connection="close")
                    outage.wait(60)
                    return
                resumes.append(time.monotonic())
                if len(resumes) <= failures:
                    self.respond("", 503)
                else:
                    self.respond(synced, length=1 << 20)  # leaves the stream open

        with patch.object(Server, "request_queue_size", count):
            urls = [self.closing(Server(Node)).uri for _ in range(3)]
        with Client(urls) as client:
            views = [client.view("orders") for _ in range(count)]
            for view in views:
                view.wait()
            outage.set()
            # One turn for each view would take over a minute.
            eventually(lambda: len(resumes) > failures and not any(view.stale for view in views))
        self.assertGreater(resumes[failures] - resumes[2 * count], 0.5)

    def test_a_dead_thread_is_reported_and_restarted(self):
        def exit_once(view):
            if not deaths:
                deaths.append(threading.current_thread())
                sys.exit()

        deaths = []
        view = self.view(OLD, on_change=exit_once)
        eventually(lambda: bool(deaths) and not deaths[0].is_alive())
        self.assertIn("died", str(view._error))
        self.registry.uris = [NEW]
        eventually(lambda: (uris(view), view.stale, view.error), ([NEW], False, None))

    def test_a_view_with_a_blocked_thread_becomes_stale_by_the_clock(self):
        unblocked = threading.Event()
        self.addCleanup(unblocked.set)
        view = self.view(OLD, on_change=lambda view: unblocked.wait())
        eventually(lambda: view.stale, False)
        with patch("time.monotonic", return_value=time.monotonic() + 16):
            self.assertTrue(view.stale)
            self.assertIn("on_change", str(view.error))
        unblocked.set()
        self.registry.uris = [NEW]
        eventually(lambda: (uris(view), view.stale), ([NEW], False))

    def test_the_master_of_uwsgi_gets_instances_without_a_thread(self):
        threads = []
        with patch.dict(sys.modules, uwsgi=types.SimpleNamespace(masterpid=os.getpid)):
            view = self.view(OLD, on_change=lambda view: threads.append(threading.current_thread()))
            self.assertEqual((uris(view), view.stale, set(threads)), ([OLD], True, {threading.current_thread()}))
        self.registry.uris = [NEW]
        eventually(lambda: uris(view), [NEW])

    def test_uwsgi_without_threads_is_rejected_with_the_remedy(self):
        with patch.dict(sys.modules, uwsgi=types.SimpleNamespace(has_threads=0)):
            self.assertRaisesRegex(RuntimeError, "--enable-threads", self.client.view, "payments")

    def test_a_denied_renewal_is_repeated_on_a_new_connection(self):
        self.registry.renewal = "DENIED"
        self.addCleanup(self.client.register(InstanceSpec("orders", OLD, ttl=1))._abandon)
        eventually(lambda: len(self.registry.renewal_ports) >= 2)
        self.assertNotEqual(*self.registry.renewal_ports[:2])


class SettingsTest(unittest.TestCase):
    def test_a_file_is_loaded_again_after_a_failure(self):
        def load():
            if isinstance(result := next(results), ValueError):
                raise result
            return result

        results = iter(["old", ValueError("too many open files"), "new"])
        with tempfile.NamedTemporaryFile() as file:
            token = Reloaded(load, file.name)
            Path(file.name).write_text("changed")
            self.assertEqual([token.get() for _ in range(3)], ["old", "new", "new"])

    def test_the_tls_context_follows_a_replaced_class(self):
        class Replaced:
            def __init__(self, protocol):
                pass

            def load_default_certs(self):
                pass

        with Client("https://127.0.0.1:1") as client, patch.object(ssl, "SSLContext", Replaced):
            self.assertIsInstance(client._transport._tls(), Replaced)

    def test_an_ipv6_host_may_have_brackets(self):
        addresses = [host_port(host, 80) for host in ("::1", "[::1]", "shop")]
        self.assertEqual(addresses, ["[::1]:80", "[::1]:80", "shop:80"])
