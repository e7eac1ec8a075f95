package io.quorumlb.node.core.path;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.path.LinkComparison.Need;
import io.quorumlb.node.core.path.state.EchoTarget;
import io.quorumlb.node.core.path.state.LinkQuality;
import io.quorumlb.node.core.path.state.LinkVerdict.Comparison;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LinkComparisonTest {
    private static OptionalInt missing(int own, Need need, int... peers) {
        return LinkComparison.missingMtu(
                own,
                () -> need,
                Arrays.stream(peers)
                        .mapToObj(mtu -> new PathReport.Link(mtu, false, new TreeMap<>()))
                        .toList());
    }

    @Test
    void interfaceBelowItsPeersAndMembersLacksTheirMtu() {
        assertEquals(OptionalInt.of(1500), missing(1400, Need.LIKELY, 1500));
        assertEquals(OptionalInt.of(9000), missing(1500, Need.LIKELY, 1500, 9000));
        assertEquals(OptionalInt.of(1500), missing(1400, Need.POSSIBLE, 1500, 1500));
    }

    @Test
    void moreRequestsToALossyTargetDoNotMakeALinkWorse() {
        IpAddress router = Ipv4Address.parse("10.0.0.1");
        IpAddress lossy = Ipv4Address.parse("10.0.0.2");
        LinkQuality link = LinkQuality.start(new Attachment("port", "lan"), new MonotonicTime(0))
                .with()
                .lostAt(Optional.of(new MonotonicTime(0)))
                .targets(new TreeMap<>(Map.of(router, target(router, 300, 12), lossy, target(lossy, 1000, 250))))
                .build();
        var peer = new PathReport.Link(
                1500,
                true,
                new TreeMap<>(Map.of(
                        router, new PathReport.Echoes(1000, 40, 1500), lossy, new PathReport.Echoes(300, 75, 1500))));

        assertEquals(Comparison.NOT_WORSE, LinkComparison.loss(link, List.of(peer)));
    }

    private static EchoTarget target(IpAddress address, int sent, int lost) {
        var host = new EchoTarget.Host(
                EchoTarget.Role.THIRD_PARTY, "", 0, address, Optional.empty(), new MacAddress(2), 1500);
        return EchoTarget.of(host).with().responds(true).sent(sent).lost(lost).build();
    }

    @Test
    void jumboFramesOfOnlyThePeersOrOnlyTheMembersAreNoFault() {
        assertEquals(OptionalInt.empty(), missing(1500, Need.NONE, 9000, 9000));
        assertEquals(OptionalInt.empty(), missing(1500, Need.LIKELY, 1500, 1500));
    }

    @Test
    void overlayWithOneLargerPeerIsNoFault() {
        assertEquals(OptionalInt.empty(), missing(1450, Need.NONE, 1500, 1450));
        assertEquals(OptionalInt.empty(), missing(1450, Need.POSSIBLE, 1500, 1450));
    }
}
