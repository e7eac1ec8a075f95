package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the service and VIP commands against a real {@code lbnode dev} cluster. Each test uses its own addresses. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServiceCommandsTest {
    @SuppressWarnings("NullAway.Init") // set before the tests
    private RunningDevCluster cluster;

    @BeforeAll
    void start() throws IOException {
        cluster = new RunningDevCluster(24300);
        cluster.runUntil(
                "segment create office 198.51.100.0/24 --prefix6 2001:db8:5::/64 --router 198.51.100.1"
                        + " --gateway n1=198.51.100.251 --gateway n2=198.51.100.252 --gateway n3=198.51.100.253"
                        + " --gateway n1=2001:db8:5::a --gateway n2=2001:db8:5::b --gateway n3=2001:db8:5::c",
                created -> created.status() == 0);
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private CommandResult ok(String line) {
        return cluster.run(line).endsWith(ExitCode.SUCCESS);
    }

    /** Repeats a read whose exit code also depends on the other services, or on a node that lags. */
    private CommandResult eventually(String line) {
        return cluster.runUntil(line, result -> result.status() == 0);
    }

    private static void assertShows(CommandResult result, String... patterns) {
        for (String pattern : patterns) {
            assertTrue(Pattern.compile(pattern).matcher(result.out()).find(), () -> pattern + " in " + result);
        }
    }

    private static String find(CommandResult result, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(result.out());
        assertTrue(found.find(), result::toString);
        return found.group(1);
    }

    @Test
    void hostTimeoutAndPathChecksAreSettingsOfServices() {
        ok("service create patient 198.51.100.117:80 a=198.51.100.118 --forwarding source-nat --host-timeout 40s"
                + " --no-path-checks");
        assertShows(eventually("pool show patient"), "host_timeout_millis +40000");
        assertShows(eventually("pool show patient"), "path_checks +(false|no)");
        assertShows(ok("export --minimal"), "pathChecks: false");

        ok("service set patient --host-timeout 2s --path-checks");
        cluster.runUntil("pool show patient", shown -> shown.out().matches("(?s).*path_checks +(true|yes).*"));
        assertShows(eventually("pool show patient"), "host_timeout_millis +2000");
        ok("service delete patient");
    }

    @Test
    void connectAttemptsAreASettingOfServicesAndPools() {
        ok("service create retried 198.51.100.217:80 a=198.51.100.218 --connect-attempts 5");
        assertShows(eventually("pool show retried"), "connect_attempts +5");
        assertShows(ok("export --minimal"), "connectAttempts: 5");

        assertShows(ok("pool set retried --connect-attempts 1"), "5 -> 1");
        assertShows(ok("service set retried --connect-attempts 3"), "1 -> 3");
        cluster.runUntil("pool show retried", shown -> shown.out().matches("(?s).*connect_attempts +3.*"));
        assertFalse(ok("export --minimal").out().contains("connectAttempts"));

        for (String invalid : List.of("0", "9")) {
            CommandResult rejected = cluster.run("pool set retried --connect-attempts " + invalid)
                    .endsWith(ExitCode.USAGE);
            assertTrue(rejected.err().contains("1..8"), rejected::toString);
        }
        ok("service delete retried");
    }

    @Test
    void serviceTakesNetworksInPlaceOfAList() {
        String create =
                "service create fenced 198.51.100.171:80,443 198.51.100.172 --deny-list 203.0.113.0/24,192.0.2.0/25";
        ok("prefix-list create fenced-deny 10.0.0.0/8");
        cluster.run(create).endsWith(ExitCode.FAILURE).prints("prefix list 'fenced-deny' exists already");
        ok("prefix-list delete fenced-deny");
        ok(create);
        assertShows(ok(create), "exists already");
        assertShows(ok("prefix-list show fenced-deny"), "203.0.113.0/24", "192.0.2.0/25");

        ok("service set fenced --deny-list 192.0.2.128/25 --allow-list 192.0.2.0/24");
        assertShows(ok("prefix-list show fenced-deny"), "192.0.2.128/25");
        assertShows(ok("listener show fenced.443"), "fenced-allow");
        cluster.run("listener set fenced --deny-list 203.0.113.0/24")
                .endsWith(ExitCode.FAILURE)
                .prints("lbctl prefix-list create");

        ok("service create borrower 198.51.100.173:80 198.51.100.172 --allow-list fenced-allow");
        ok("service set fenced --no-allow-list");
        cluster.run("service set fenced --allow-list 10.0.0.0/8")
                .endsWith(ExitCode.FAILURE)
                .prints("which listener 'borrower' uses");
        ok("service delete borrower");
        ok("service delete fenced");
        assertFalse(ok("prefix-list list").out().contains("fenced"));
    }

    @Test
    void flowAffinityOfATcpAndUdpServiceSurvivesAMinimalExport() {
        String export = "export --minimal -l app=quic";
        ok(
                "service create quic 198.51.100.175:443 198.51.100.176 --protocol tcp,udp --affinity remembered --label app=quic");
        String written = ok(export).out();
        assertTrue(
                written.contains("protocol: tcp,udp")
                        && written.contains("affinity: remembered")
                        && !written.contains("listeners:"),
                written);

        ok("service set quic --affinity slot");
        assertFalse(ok(export).out().contains("affinity"));
        ok("service set quic --affinity remembered");
        assertEquals(written, ok(export).out());
        ok("service delete quic");
    }

    @Test
    void connectionLogIsASettingOfSourceNatServices() {
        ok("service create audited 198.51.100.117:80 a=198.51.100.118 --log-connections");
        assertShows(eventually("pool show audited"), "log_connections +(true|yes)");
        cluster.run("pool set audited --forwarding direct")
                .endsWith(ExitCode.FAILURE)
                .prints("turn log_connections off");

        ok("service set audited --no-log-connections");
        cluster.runUntil("pool show audited", shown -> !shown.out().matches("(?s).*log_connections +(true|yes).*"));
        ok("service delete audited");
        ok("pool create audited --log-connections").prints("it logs its connections");
        ok("pool delete audited");
    }

    @Test
    void aSinglePrimaryServiceServesWithOneMemberAndSwitchesByHand() {
        ok("service create ledger 198.51.100.90:5432 a=198.51.100.91 b=198.51.100.92 --single-primary --healthy-standbys")
                .prints("stops forwarding while the cluster has no quorum");
        cluster.runUntil("pool promote ledger b", promoted -> promoted.status() == 0)
                .prints("b is the primary of pool ledger");
        cluster.runUntil("service show ledger", shown -> shown.out().contains("primary: b"));
        assertShows(cluster.run("member explain ledger/a"), "healthy, but not the primary");

        assertShows(ok("pool promote ledger a --dry-run"), "primary b -> a");
        ok("member create d 198.51.100.93:5432 --pool ledger --segment office --wait serving")
                .prints("ledger/d is a healthy standby");
        ok("member drain ledger/a");
        cluster.run("pool promote ledger a").endsWith(ExitCode.FAILURE).prints("it is drained");
        cluster.run("pool promote ledger c").endsWith(ExitCode.FAILURE).prints("does not exist");
        cluster.run("pool promote web be1").endsWith(ExitCode.FAILURE).prints("--single-primary");
        ok("service delete ledger");
    }

    @Test
    void serviceWithSeveralPortsIsOneService() {
        ok("service create ports 198.51.100.140:443,80 198.51.100.141").prints("service ports is serving");
        assertShows(ok("service create ports 198.51.100.140:80,443 198.51.100.141"), "exists already");
        cluster.run("service create ports 198.51.100.140:80 198.51.100.141").endsWith(ExitCode.FAILURE);
        assertShows(ok("service show ports"), "tcp 198.51.100.140:80,443");
        ok("service set ports --connection-rate 77");
        assertShows(ok("export --minimal"), "198.51.100.140:80,443");
        assertShows(ok("service set ports --vip 198.51.100.140:80,443,8443 --connection-rate 78"), "ports.8443");
        assertShows(ok("service show ports"), "tcp 198.51.100.140:80,443,8443", "limit: 78 ");
        ok("service set ports --vip 198.51.100.140:80,443");
        cluster.run("service set ports --member-port 81")
                .endsWith(ExitCode.FAILURE)
                .prints("several ports");
        ok("listener delete ports");
        assertShows(ok("service show ports"), "address: tcp 198.51.100.140:443");
        assertShows(ok("service delete ports"), "ports.443", "pool +ports");
    }

    @Test
    void membersMayNameNodes() {
        cluster.run("service create edge 10.20.0.150:80,443 n1 n2 --forwarding direct --wait committed")
                .endsWith(ExitCode.FAILURE)
                .prints("only on a shared link");
        ok("service create edge 10.20.0.150:80,443 n1 n2 --wait committed");
        assertShows(ok("service show edge"), "n1 +10.20.0.\\d+", "n2 +10.20.0.\\d+");
        ok("service delete edge");
    }

    @Test
    void createServesWithSourceNatAndOneUndoRemovesEverything() {
        CommandResult created = ok("service create shop 198.51.100.50:80 198.51.100.21:8080 far=203.0.113.7")
                .prints("see a node's address instead of the client's")
                .prints("--forwarding direct")
                .prints("service shop is serving: 2 of 2 members, VIP on n");

        assertShows(created, "tcp 198.51.100.50:80 to 2 members, forwarding source-nat, tcp health check");
        assertShows(
                ok("service list"), "shop +serving +2/2 .* source-nat +n\\d +tcp 198.51.100.50:80", "nat +\\(BGP\\)");
        assertShows(ok("service show shop"), "owned by n\\d", "shop +far +203.0.113.7:80 ");
        assertShows(ok("member explain shop/far"), "forwarding: source-nat, through router 198.51.100.1");
        assertShows(eventually("pool plan shop"), "forwarding source-nat");
        assertShows(
                eventually("cluster status"),
                "pools with forwarding source-nat: .*shop",
                "198.51.100.50 +office +n\\d");
        assertShows(
                eventually("trace tcp 198.51.100.9:40000 198.51.100.50:80"),
                "n1 +shop +shop +\\d+ ",
                "n\\d owns the VIP",
                "forwarding source-nat");
        assertShows(ok("pool member-setup shop"), "need no change", "198.51.100.252 \\(node n2");

        ok("undo " + find(created, "created, revision (\\d+)"));
        cluster.run("service show shop").endsWith(ExitCode.FAILURE).prints("service 'shop' does not exist");
        cluster.run("pool show shop").endsWith(ExitCode.FAILURE);
    }

    @Test
    void repeatedCreateSucceedsButNeverChangesAnObject() {
        String create = "service create again 198.51.100.51:80 --wait committed 198.51.100.22";
        ok(create + " 198.51.100.23");
        String before = ok("export").out();

        assertShows(ok(create + " 198.51.100.23"), "service again exists already");
        cluster.run(create).endsWith(ExitCode.FAILURE).prints("the pool also has 198.51.100.23");
        cluster.run(create + " 198.51.100.23 198.51.100.24")
                .endsWith(ExitCode.FAILURE)
                .prints("member again/198.51.100.24 does not exist");
        cluster.run(create + " 198.51.100.23 --fall 5")
                .endsWith(ExitCode.FAILURE)
                .prints("service 'again' exists already with other settings");
        cluster.run(create + ":8080 198.51.100.23")
                .endsWith(ExitCode.FAILURE)
                .prints("it forwards tcp 198.51.100.51:80 to 198.51.100.22:80, 198.51.100.23:80, with source-nat");
        // The example configuration has a pool 'web' and a listener 'smtp'.
        cluster.run("service create web 198.51.100.52:80 198.51.100.22")
                .endsWith(ExitCode.FAILURE)
                .prints("pool 'web' exists already");
        cluster.run("service create smtp 198.51.100.52:25 198.51.100.22")
                .endsWith(ExitCode.FAILURE)
                .prints("listener 'smtp' exists already");
        assertShows(ok("service create other 198.51.100.52:80 198.51.100.22 --dry-run"), "3 changes would be");

        assertEquals(before, ok("export").out());
    }

    @Test
    @Tag("long")
    void createReportsTheMemberThatIsDown() {
        String create = "service create ill 198.51.100.53:80 a=198.51.100.25 b=198.51.100.26";
        ok(create + " --wait committed");
        ok("dev fail ill/b");
        cluster.runUntil("service show ill", shown -> shown.out().matches("(?s).*degraded: 1 of 2.*seen by 3 of 3.*"));

        // The default timeout, with which the command gives up on a member that all nodes see down.
        cluster.runWithDefaultTimeout(create)
                .endsWith(ExitCode.FAILURE)
                .prints("ill: b: ")
                .prints("service ill is degraded: 1 of 2 members")
                .prints("already serves clients");
        ok("dev heal ill/b");
        ok("service delete ill");
    }

    @Test
    void directServiceOverUdpAndIpv6PointsToTheMemberSetup() {
        String hint = "'lbctl pool member-setup dns' prints the commands";
        CommandResult created = ok("service create dns [2001:db8:5::53]:53 2001:db8:5::21 --protocol udp --payload ping"
                        + " --forwarding direct --connection-rate 500")
                .prints(hint);

        assertShows(created, "forwarding direct, udp health check");
        assertShows(ok("service show dns"), "2001-db8-5--21", "limit: 500 new connections");
        assertShows(ok("member explain dns/2001-db8-5--21"), "\\[2001:db8:5::53\\]:53 at the member's MAC address");
        assertShows(ok("pool member-setup dns"), "ip address replace 2001:db8:5::53/128 dev lo");
        assertShows(
                cluster.runUntil("listener stats dns", shown -> shown.out().contains("dns")), "replies of dns bypass");
        ok("member create second [2001:db8:5::22]:53 --pool dns").prints(hint);
        assertShows(ok("monitor set dns --probe-address member"), "monitor.address");
        assertShows(ok("monitor show dns"), "monitor.address +member");
        ok("service delete dns");
    }

    @Test
    void deleteKeepsAPoolThatAnotherListenerUses() {
        ok("service create twice 198.51.100.54:80 198.51.100.27:8080 198.51.100.27:8081 --wait committed");
        ok("listener create twice-alt 198.51.100.54:81 --pool twice");

        ok("service delete twice --dry-run");
        ok("service delete twice").prints("pool twice and its members stay, in use by listener twice-alt");
        assertShows(ok("service delete twice-alt --dry-run"), "delete pool twice\n", "would be deleted");
        assertShows(
                ok("service delete twice-alt"),
                "delete listener twice-alt",
                "delete member twice/198.51.100.27_8081",
                "service twice-alt deleted, revision");
        cluster.run("service delete twice").endsWith(ExitCode.FAILURE).prints("does not exist");
    }

    @Test
    void replacementOfAMemberNamedAfterItsAddressGetsTheNewAddressAsItsName() {
        ok("service create swap 198.51.100.55:80 198.51.100.28 198.51.100.29");
        assertShows(ok("member replace swap/198.51.100.28 198.51.100.38"), "swap/198.51.100.38 created");
        ok("service delete swap");
    }

    @Test
    void segmentAndPoolOptionsChangeTheNewFields() {
        ok("segment set office --add-source n1=198.51.100.241 --add-source n2=198.51.100.242 --router6 fe80::1");
        ok("segment set office --remove-source n1=198.51.100.241");
        cluster.run("segment set office --remove-source 198.51.100.241")
                .endsWith(ExitCode.FAILURE)
                .prints("which has 198.51.100.242");
        assertShows(ok("segment list -o wide"), "198.51.100.1, fe80::1 +n2=198.51.100.242 ");

        ok("pool create modes --forwarding direct").prints("member-setup modes");
        assertShows(ok("pool list"), "modes .* direct\\n");
        assertShows(ok("pool set modes --forwarding nat"), "forwarding direct -> ");
        assertShows(ok("pool set modes --forwarding nat"), "no changes");

        assertShows(ok("pool show modes"), "on.failure +drain", "host_timeout_millis +30000");
        assertShows(ok("pool set modes --on-failure reset"), "on.failure drain -> reset");
        assertShows(ok("pool set modes --on-failure drain"), "on.failure reset -> drain");
    }

    @Test
    void moveAndRebalanceWaitForTheNewOwners() {
        for (int i = 0; i < 3; i++) {
            ok("service create spread%1$d 198.51.100.6%1$d:80 198.51.100.30 --wait committed".formatted(i));
        }
        for (int i = 0; i < 3; i++) {
            String vip = "198.51.100.6" + i;
            eventually("vip move %s n3".formatted(vip)).prints("n3 answers for " + vip);
        }
        assertShows(ok("vip list"), "198.51.100.60 +office +n3 +answered +spread0");

        // A node qualifies as an owner only once it has verified the new pools and the moves.
        String planned = find(
                cluster.runUntil("vip rebalance --dry-run", plan -> plan.out().contains("198.51.100.6")),
                "(198.51.100.6\\d): n3 -> ");
        assertShows(ok("vip list"), planned + " +office +n3 ");
        String moved = find(ok("vip rebalance"), "(198.51.100.6\\d): n3 -> ");
        assertShows(ok("vip list"), moved + " +office +n[12] +answered");
        cluster.runUntil("vip rebalance", again -> again.out().equals("no move improves the balance\n"));
        cluster.run("vip move 10.99.0.10 n1").endsWith(ExitCode.FAILURE).prints("BGP");
        cluster.run("vip move 198.51.100.60 n9").endsWith(ExitCode.FAILURE).prints("n9");
    }

    @Test
    void preferredNodesAreSetExportedAndUndone(@TempDir Path directory) throws IOException {
        String vip = "198.51.100.170";
        ok("service create liked %s:80,443 198.51.100.171 --preferred-nodes N3,n1 --wait committed".formatted(vip));
        assertShows(ok("vip prefer %s n2 n3 --dry-run".formatted(vip)), "liked.443: preferred_nodes n3 n1 -> n2 n3");
        assertShows(ok("vip list"), vip + " .* n3, n1\\n");
        String exported = ok("export --minimal").out();
        assertTrue(exported.contains("preferredNodes: [n3, n1]"), exported);

        cluster.run("vip move " + vip).endsWith(ExitCode.FAILURE).prints("'lbctl vip prefer " + vip);
        cluster.run("vip prefer %s n9".formatted(vip))
                .endsWith(ExitCode.FAILURE)
                .prints("n9 does not exist");
        cluster.run("vip prefer %s n1,n1".formatted(vip))
                .endsWith(ExitCode.FAILURE)
                .prints("n1 twice");
        cluster.run("vip prefer 10.99.0.10 n1").endsWith(ExitCode.FAILURE).prints("BGP");
        cluster.run("vip prefer 198.51.100.172 n1").endsWith(ExitCode.FAILURE).prints("no listener");
        cluster.run("vip prefer " + vip).endsWith(ExitCode.USAGE);

        Path manifest = Files.writeString(
                directory.resolve("site.yaml"),
                "services: [{name: liked, vip: '%s:80,443', members: [198.51.100.171], preferredNodes: [n1, n3]}]"
                        .formatted(vip));
        assertShows(cluster.run("diff -f " + manifest), "n3 n1 -> n1 n3");
        ok("apply -f " + manifest);
        CommandResult removed = ok("vip prefer %s --none".formatted(vip));
        assertShows(removed, "n1 n3 -> \\(none\\)");
        ok("undo " + find(removed, "[rR]evision (\\d+)"));
        assertShows(cluster.run("service show liked"), "preferred nodes: n1, n3");
        cluster.runUntil("vip list --node n1", list -> list.out().contains(vip));
        ok("service delete liked");
    }

    @Test
    void serviceWithTcpAndUdpIsCreatedChangedAndDeletedAsOne() {
        String create =
                "service create both 10.60.0.153:53 10.60.0.143 10.60.0.144 --protocol udp,tcp --wait committed";
        cluster.run(create).endsWith(ExitCode.SUCCESS);
        assertTrue(cluster.run(create).endsWith(ExitCode.SUCCESS).out().contains("exists already"));

        String changes = cluster.run("service set both --vip 10.60.0.153:54 --fall 9 --label team=a")
                .endsWith(ExitCode.SUCCESS)
                .out();
        for (String part : List.of(
                "set pool both: monitor.fall 3 -> 9",
                "set member both/10.60.0.144: labels",
                "set listener both: port 53 -> 54",
                "set listener both-udp: port 53 -> 54")) {
            assertTrue(changes.contains(part), changes);
        }

        cluster.run("listener create third 10.60.0.153:55 --pool both").endsWith(ExitCode.SUCCESS);
        cluster.run("service delete both").endsWith(ExitCode.SUCCESS).prints("in use by listener third");
        cluster.run("service show both-udp").endsWith(ExitCode.FAILURE);
        cluster.run("service delete third").endsWith(ExitCode.SUCCESS);
    }
}
