package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.testing.DnsZone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** lbctl, three real nodes and dnsmasq. Every pool names that server, so the host's resolver is never queried. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DnsMembersTest {
    private DnsZone zone;
    private RunningDevCluster cluster;

    @BeforeAll
    void start() throws IOException {
        cluster = new RunningDevCluster(26130);
    }

    @BeforeEach
    void createZone() {
        zone = new DnsZone();
    }

    @AfterEach
    void stopZone() {
        Optional.ofNullable(zone).ifPresent(DnsZone::close);
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private String succeed(String line) {
        return cluster.run(line).endsWith(ExitCode.SUCCESS).out();
    }

    /** Waits for a text in the output, whatever its line breaks. */
    private void await(String line, String text) {
        cluster.runUntil(line, ran -> ran.out().replaceAll("\\s+", " ").contains(text));
    }

    @Test
    void membersFollowAddressRecordsAndSurviveAFailure() throws IOException {
        zone.serve("host-record=shop.test,10.20.0.61");
        succeed("pool create shop --rise 1 --dns shop.test:8080 --dns-ttl-min 1s --dns-server " + zone.server());
        succeed("listener create shop 10.98.0.1:80 --pool shop");
        await("trace tcp 10.40.0.9:51000 10.98.0.1:80", "member dns-10.20.0.61-8080 comes from DNS name shop.test");
        cluster.run("member delete shop/dns-10.20.0.61-8080").endsWith(ExitCode.FAILURE);
        assertFalse(succeed("export").contains("10.20.0.61"));

        zone.serve();
        await("status", "DNS name shop.test of pool shop: the name does not exist (NXDOMAIN)");
        await("status", "shop serving 1/1");
        await("doctor", "dns-problem");
        await("pool show shop", "NXDOMAIN");

        succeed("pool set shop --dns-hold 1s");
        zone.serve("host-record=shop.test,10.20.0.62");
        await("member list --pool shop", "shop/dns-10.20.0.61-8080: no longer in DNS");
        await("trace tcp 10.40.0.9:51000 10.98.0.1:80", "member dns-10.20.0.62-8080 comes");
        await("history", " DNS ");
        await("pool list", "shop.test:8080");

        succeed("pool set shop --no-dns");
        assertTrue(succeed("export").contains("10.20.0.62"));
    }

    @Test
    void manifestWithSrvRecordsFailsOverToTheNextPriority(@TempDir Path directory) throws IOException {
        zone.serve(
                "host-record=a.test,fd00:20::71",
                "host-record=b.test,fd00:20::72",
                "srv-host=_db._tcp.test,a.test,5432,10,1",
                "srv-host=_db._tcp.test,b.test,5433,20,1");
        Path file = Files.writeString(directory.resolve("db.yaml"), """
                pools:
                - name: db
                  monitor: {type: tcp, rise: 1, fall: 1}
                  dns: {name: _db._tcp.test, ipv6: true, servers: ["%s"], ttlMin: 1s}
                """.formatted(zone.server()));
        succeed("apply -f " + file);
        await("member explain db/dns-fd00.20..72-5433", "on standby");
        succeed("diff -f " + file);

        succeed("dev fail db/dns-fd00.20..71-5432");
        await("member explain db/dns-fd00.20..72-5433", "sees it up: takes traffic");
        succeed("pool delete db");
    }

    @Test
    void mistakesAreRejectedWithTheirField() {
        String create = "pool create bad --dns-server %s ".formatted(zone.server());
        cluster.run(create + "--dns-hold 5s").endsWith(ExitCode.USAGE).prints("require --dns");
        cluster.run(create + "--dns http://web.test").endsWith(ExitCode.USAGE).prints("NAME:PORT");
        cluster.run(create + "--dns 10.20.0.2:80").prints("is an address");
        cluster.run(create + "--dns web..test:80").prints("is not a DNS name");
        cluster.run(create + "--dns web.test:80 --dns-ttl-min 2m").prints("is below");
        cluster.run(create + "--dns web.test:80 --dns-segment typo").prints("segment 'typo'");
    }
}
