package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The router disables BGP sessions: status, doctor, metrics and the maintenance guard show what clients experience. */
@ClusterTest
@Tag("long")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Order(7)
final class BgpSessionsIT {
    private static final Duration CALL = Await.HANG;

    @AfterEach
    void restore(Lab lab) {
        sessions(lab, "enable", "n1v6", "n2v6", "n3v6");
        lab.container("n1").exec("lbctl", "node", "maintenance", "off", "n3");
        lab.awaitConverged(Lab.ALL);
        awaitService(lab, "web6-http", ServiceState.SERVICE_STATE_SERVING, 3);
    }

    @Test
    void lostIpv6SessionsAreReportedAndBlockMaintenanceOfTheLastNode(Lab lab) {
        Container operator = lab.container("n1");
        sessions(lab, "disable", "n1v6", "n2v6");
        awaitService(lab, "web6-http", ServiceState.SERVICE_STATE_DEGRADED, 1);

        Container.Output rejected = operator.exec("lbctl", "node", "maintenance", "on", "n3", "--reason", "test");
        assertEquals(1, rejected.status(), rejected.toString());
        assertTrue(rejected.err().contains("no Established BGP session exports the IPv6 VIPs"), rejected.toString());
        assertEquals(0, lab.traffic(LabPool.WEB6, "--count", "20").lost());

        sessions(lab, "disable", "n3v6");
        awaitService(lab, "web6-http", ServiceState.SERVICE_STATE_DOWN, 0);
        awaitService(lab, "web-http", ServiceState.SERVICE_STATE_SERVING, 3);
        assertEquals(
                0, lab.traffic(LabPool.WEB6, "--count", "3", "--timeout", "5").answered());
        String doctor = operator.exec("lbctl", "--timeout", "60s", "doctor").out();
        for (String code : List.of("service-down", "vip-not-exported", "bgp-session-down")) {
            assertTrue(doctor.contains(code + ": "), doctor);
        }
        PollTimer.start().until("the metrics show the outage", () -> {
            String page = operator.run("curl", "-s", "http://127.0.0.1:7480/metrics");
            boolean shown = page.contains("quorumlb_service_up{listener=\"web6-http\",vip=\"fd00:99::10\"} 0.0")
                    && page.contains("quorumlb_bgp_session_up{session=\"router6\"} 0.0");
            return shown ? Optional.empty() : Optional.of(page);
        });
    }

    private static void sessions(Lab lab, String command, String... names) {
        for (String name : names) {
            lab.container("router").run("birdc", "-s", "/run/bird/bird.ctl", command, name);
        }
    }

    private static void awaitService(Lab lab, String listener, ServiceState state, int nodes) {
        PollTimer.start().until("%s is %s on %d nodes".formatted(listener, state, nodes), () -> {
            List<ServiceStatus> found = lab
                    .api("n1")
                    .service(CALL)
                    .listServices(ListServicesRequest.getDefaultInstance())
                    .getServicesList()
                    .stream()
                    .filter(service -> service.getListener().getName().equals(listener))
                    .toList();
            return found.stream().anyMatch(service -> service.getState() == state && service.getNodes() == nodes)
                    ? Optional.empty()
                    : Optional.of(found.toString());
        });
    }
}
