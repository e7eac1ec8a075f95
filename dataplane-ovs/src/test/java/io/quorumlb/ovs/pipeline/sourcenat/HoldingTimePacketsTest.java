package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.ovsdb.ZonePolicyEditor;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The times for which connections keep their source ports, from which the documented rates follow. */
@Tag(PrivateSwitch.USERSPACE_ONLY)
class HoldingTimePacketsTest extends ThreeNodeFixture {
    private static final ConntrackZones ZONES = new ConntrackZones.Unconfigured();

    /** The conntrack timeouts of a pool with the default idle timeouts. */
    private static final ConntrackTimeouts TIMEOUTS =
            new ConntrackTimeouts(Duration.ofHours(2), Duration.ofSeconds(90), ConntrackTimeouts.MEMBER_TIME_WAIT);

    @BeforeAll
    static void setPolicy() throws IOException {
        List<Integer> zones = List.of(ZONES.clientSide(), ZONES.memberSide());
        for (FlatNode node : net.nodes()) {
            try (var database =
                    ZonePolicyEditor.open(node.ovs().directory().resolve("db.sock"), DatapathType.NETDEV, Await.HANG)) {
                // From 3.3, the switch ignores the first policy that it reads for a zone.
                database.set(zones, new TreeMap<>());
                database.set(zones, TIMEOUTS.userspacePolicy());
            }
        }
    }

    @Test
    void finishedConnectionHoldsItsPortFor65SecondsHoweverItEnds() throws DatapathException {
        serve(pool(1));
        Connection clientFirst = connect(net.client(), 80);
        net.client().finish(clientFirst.greeting());
        awaitHeld(1, clientFirst.greeting().clientPort(), 65);

        Connection memberFirst = connect(net.client(), 80);
        awaitCopied(memberFirst);
        memberFirst.server().hangUp(memberFirst.greeting());
        net.client().finish(memberFirst.greeting());
        net.nodes()
                .forEach(node -> awaitHeld(node.number(), memberFirst.greeting().clientPort(), 65));

        Connection reset = connect(net.client(), 80);
        net.client().reset(reset.greeting());
        awaitHeld(1, reset.greeting().clientPort(), 65);
    }

    @Test
    void halfClosedConnectionHoldsItsPortForTheIdleTimeoutOnEveryNode() throws DatapathException {
        serve(pool(1));
        Connection connection = connect(net.client(), 80);
        int sourcePort = connection.greeting().clientPort();
        awaitCopied(connection);
        assertEquals(FlatHost.OK, connection.server().result("linger", sourcePort));
        assertEquals(
                FlatHost.OK, net.client().result("shut", connection.greeting().id()));
        awaitHeld(1, sourcePort, 7_200);
        for (FlatNode node : net.nodes()) {
            Conditions.await(() -> secondsLeft(node.number(), sourcePort) > 7_000);
        }
        assertEquals(FlatHost.OK, connection.serverSpeaks());
    }

    @Test
    void oneUdpExchangeHoldsItsPortFor90Seconds() throws DatapathException {
        serve(pool(1));
        awaitHeld(1, Integer.parseInt(datagram(nextPort++).split(" ", -1)[2]), 90);
    }

    /** Waits for the last packet, and tells the expected time from the switch's defaults of 30, 45, 60 and 900 s. */
    private static void awaitHeld(int node, int sourcePort, int seconds) {
        Conditions.await(
                () -> secondsLeft(node, sourcePort) <= seconds && secondsLeft(node, sourcePort) > seconds - 20,
                () -> "node %d holds the port for %d s".formatted(node, secondsLeft(node, sourcePort)));
    }

    private static int secondsLeft(int node, int sourcePort) {
        Matcher entry = Pattern.compile("reply=\\([^)]*dport=%d\\).*timeout=(\\d+)".formatted(sourcePort))
                .matcher(net.node(node).ovs().appctl("dpctl/dump-conntrack", "-s", "zone=" + ZONES.memberSide()));
        return entry.find() ? Integer.parseInt(entry.group(1)) : 0;
    }
}
