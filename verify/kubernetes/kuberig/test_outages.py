"""Failures of the controller and of the API server, and the limits of the controller's credential."""

import json
import signal
import ssl
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from kuberig import controller, kubernetes, quorumlb, traffic
from kuberig.network import WORKERS
from kuberig.scenario import Scenario
from nsrig import cluster
from nsrig.hosts import BALANCERS
from nsrig.system import WORK, until

W1, W2, _ = WORKERS


class Outages(Scenario):
    def test_health_checks_and_finalizer_work_without_the_controller(self) -> None:
        old = self.pod(W1)
        service, deleted = self.service("web", externalTrafficPolicy="Local"), self.service("deleted")
        vip, deleted_vip = service.vip(), deleted.vip()
        self.served(vip)
        self.addCleanup(controller.start)
        with traffic.Load(vip) as load:
            until("established connections", lambda: load.holds(old.name))
            controller.stop()
            deleted.delete()
            new = self.pod(W2)
            self.await_weights(service, [old, new])
            old.terminate()
            self.await_weights(service, [new])
            self.assertEqual(["quorumlb.io/cleanup"], deleted.get()["metadata"]["finalizers"])
            self.assertTrue(quorumlb.listeners(deleted_vip))
            controller.start()
            until("the deletion", lambda: not deleted.exists())
            self.assertFalse(quorumlb.listeners(deleted_vip))

    def test_standby_takes_over_and_the_paused_leader_deletes_nothing(self) -> None:
        self.pod(W1)
        vip = self.service("before").vip()
        self.served(vip)
        leader = controller.lease_holder()
        self.addCleanup(controller.start)
        self.addCleanup(controller.daemon().stop)
        self.addCleanup(controller.stop, controller.SECOND)
        controller.start(controller.SECOND)
        self.assertEqual(leader, controller.lease_holder())
        with traffic.Load(vip):
            controller.daemon().send(signal.SIGSTOP)
            # To the paused leader's caches, the objects of this Service are orphans.
            after = self.service("after")
            self.served(after.vip())
            self.assertNotEqual(leader, controller.lease_holder())
            quorumlb.await_checks()
            configuration = cluster.call("Export")
            controller.daemon().send(signal.SIGCONT)
            until("the old leader to exit", lambda: not controller.daemon().running())
            self.assertEqual(configuration, cluster.call("Export"))

    def test_unreachable_api_server_changes_nothing(self) -> None:
        self.pod(W1)
        service = self.service("web", externalTrafficPolicy="Local")
        vip = service.vip()
        self.served(vip)
        self.addCleanup(controller.start)
        self.addCleanup(kubernetes.start_api_server)
        with traffic.Load(vip):
            configuration = cluster.call("Export")
            kubernetes.api_server().stop()
            until("the controller to give up its lease", lambda: not controller.daemon().running())
            controller.launch()
            until("a controller with empty caches", lambda: controller.page("/healthz"))
            self.assertRaisesRegex(OSError, "503", controller.page, "/readyz")
            kubernetes.start_api_server()
            controller.start()
            self.assertEqual(configuration, cluster.call("Export"))
            self.served(self.service("after").vip())
        self.assertEqual(vip, service.vip())

    def test_credential_cannot_delete_a_foreign_pool(self) -> None:
        cluster.call("CreatePool", {"pool": {"name": "foreign"}})
        self.addCleanup(cluster.call, "DeletePool", {"name": "foreign"})
        files = WORK / controller.CREDENTIALS
        context = ssl.create_default_context(cafile=files / "ca.crt")
        context.load_cert_chain(files / "client.crt", files / "client.key")
        # The followers forward the write, and the selector with it.
        for node in BALANCERS:
            request = Request(f"https://{node.v4}:7403/quorumlb.v1.ControlService/DeletePool", b'{"name": "foreign"}',
                              {"Content-Type": "application/json"})
            with self.assertRaisesRegex(HTTPError, "403") as denied:
                urlopen(request, timeout=60, context=context)
            self.assertIn("'lbkube' is confined to quorumlb.io/cluster=rig", str(json.load(denied.exception)))
