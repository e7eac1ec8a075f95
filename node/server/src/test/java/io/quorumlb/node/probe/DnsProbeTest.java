package io.quorumlb.node.probe;

import static io.quorumlb.node.probe.LocalProbes.assertResult;

import io.quorumlb.consensus.monitor.DnsQuestion;
import io.quorumlb.consensus.monitor.MonitorCheck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** DNS probes of dnsmasq, which has no upstream server. */
@Tag("slow")
class DnsProbeTest {
    private static final String DNSMASQ =
            "/usr/sbin/dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --bind-interfaces"
                    + " --listen-address=127.0.0.1 --port=PORT --local=/test/ --host-record=www.test,192.0.2.10,2001:db8::1"
                    + " --mx-host=test,mail.test --txt-record=long.test," + ("x".repeat(250) + ",").repeat(3) + "end";

    private static MonitorCheck query(String name, String type, String expect) {
        return new MonitorCheck.Dns(new DnsQuestion(name, type), expect);
    }

    @Test
    void onlyAMatchingAnswerPasses(@TempDir Path directory) throws Exception {
        try (var server = ServerProcess.start(directory, DNSMASQ, "started")) {
            int port = server.port();
            assertResult("up: NOERROR", query("WWW.test.", "a", ""), port);
            assertResult("up", query("www.test", "AAAA", "2001:db8:0::1"), port);
            assertResult("up", query("test", "MX", "Mail.test"), port);
            // This answer fits only into a response over TCP.
            assertResult("up", query("long.test", "TXT", "end"), port);
            assertResult(
                    "down: '192.0.2.1' is not among the answers: 192.0.2.10",
                    query("www.test", "A", "192.0.2.1"),
                    port);
            assertResult("down: no TXT record for www.test", query("www.test", "TXT", ""), port);
            assertResult("down: NXDOMAIN for other.test", query("other.test", "A", ""), port);
            assertResult("down: REFUSED", query("www.example.com", "A", ""), port);
        }
    }
}
