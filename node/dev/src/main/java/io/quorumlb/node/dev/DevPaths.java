package io.quorumlb.node.dev;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.LinkReading;
import io.quorumlb.ovs.packet.PathCheck;
import java.time.Duration;
import java.util.Comparator;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** The results of path checks and echo rounds on the simulated links, which lose nothing and have Ethernet's MTU. */
final class DevPaths {
    private static final int MTU = 1500;
    private static final Duration ROUND_TRIP = Duration.ofNanos(200_000);

    private DevPaths() {}

    /** @param runs selects the IDs of the members whose server runs */
    static NodeEvent.PathsChecked check(NodeEffect.CheckPaths request, IntPredicate runs) {
        return new NodeEvent.PathsChecked(request.checks().stream()
                .map(check -> runs.test(check.memberId())
                        ? new PathCheck.Result(check, PathCheck.Outcome.ACCEPTED, MTU)
                        : check.ended(PathCheck.Outcome.REJECTED))
                .toList());
    }

    /** @param replies selects the hosts that reply */
    static NodeEvent.EchoesFinished echo(NodeEffect.SendEchoes round, Predicate<MacAddress> replies) {
        return new NodeEvent.EchoesFinished(
                round.purpose(),
                round.link(),
                new LinkReading(MTU, 0, 0),
                round.bursts().stream()
                        .map(burst -> replies.test(burst.mac())
                                ? new EchoBurst.Result(burst, burst.small(), largest(burst), ROUND_TRIP)
                                : new EchoBurst.Result(burst, 0, 0, Duration.ZERO))
                        .toList());
    }

    private static int largest(EchoBurst burst) {
        return burst.sizes().stream()
                .filter(size -> size <= MTU)
                .max(Comparator.naturalOrder())
                .orElse(0);
    }
}
