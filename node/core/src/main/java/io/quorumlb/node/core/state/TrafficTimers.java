package io.quorumlb.node.core.state;

import static io.quorumlb.node.core.ranking.state.PeerPathState.PROBES;

import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.node.core.gossip.state.GossipState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The timers that decide when traffic leaves a node, derived from the cluster's failover time. The comments give the
 * default's values. Timers that cover a restart or an election do not scale, but are ordered against the others here.
 */
public record TrafficTimers(FailoverTime setting) {
    /** Longer than a switch restart takes. */
    public static final Duration SWITCH_GRACE = Duration.ofSeconds(1);

    /** Longer than an election, the transfer of a usual connection table, or the detection of a fault that has lasted. */
    public static final Duration GRACE = Duration.ofSeconds(3);

    /** A controller restarts in less, while its switch keeps forwarding. */
    public static final Duration SILENCE_GRACE = Duration.ofSeconds(5);

    /** A dead node's young connections are given up after this silence. Until then, the node may only have paused. */
    public static final Duration ABANDON_AFTER = Duration.ofSeconds(3);

    /** An election that can succeed has ended by then. */
    public static final Duration ELECTION = Duration.ofMillis(1500);

    private static final Duration ROUND_MIN = Duration.ofMillis(100);

    /** Keeps the requests to a router within the ARP budget. */
    private static final Duration ROUTER_QUIET_UNDER_TRAFFIC = Duration.ofMillis(400);

    static {
        for (Duration time : List.of(FailoverTime.MIN, FailoverTime.DEFAULT.duration(), FailoverTime.MAX)) {
            new TrafficTimers(new FailoverTime(time)).assertOrder();
        }
    }

    /** Returns the timers of the committed setting. */
    public static TrafficTimers of(StepContext step) {
        return new TrafficTimers(step.log().cluster().failoverTime());
    }

    /** Returns the longest pause of a node that moves nothing: 300 ms. */
    public Duration pause() {
        return setting.duration().dividedBy(2);
    }

    /** Returns the interval of the heartbeats: 500 ms, and 250 ms while clients use the node. */
    public Duration heartbeat(boolean underTraffic) {
        return atMostHeartbeat(setting.duration().multipliedBy(5).dividedBy(underTraffic ? 12 : 6));
    }

    /** Returns the lateness of a heartbeat at which the node's switch is probed: 100 ms. */
    public Duration overdue() {
        return pause().dividedBy(3);
    }

    /** Returns the window of these probes: 250 ms. The last one leaves when the tolerated pause has ended. */
    public Duration deadWindow() {
        return pause().multipliedBy(PROBES).dividedBy(6);
    }

    /**
     * Returns the unit of the checks that go through the switch or the router: 500 ms. It scales less, because those
     * may serve their control traffic slowly.
     */
    public Duration round() {
        return atMostHeartbeat(ROUND_MIN.plus(setting.duration().multipliedBy(2).dividedBy(3)));
    }

    /** Returns the window of the probes of a switch that its controller reports after one or two rounds: 1.1 s. */
    public Duration hungWindow() {
        return round().multipliedBy(11).dividedBy(5);
    }

    /** Returns the silence after which a router is tested: 1.25 s, and 400 ms while clients use the node. */
    public Duration routerQuiet(boolean underTraffic) {
        Duration idle = round().multipliedBy(5).dividedBy(2);
        return underTraffic ? Collections.min(List.of(idle, ROUTER_QUIET_UNDER_TRAFFIC)) : idle;
    }

    /** Returns the interval of the requests to a silent router: 250 ms. Six outlast a bond's failover of 1.5 s. */
    public Duration routerRetry() {
        return pause().multipliedBy(5).dividedBy(6);
    }

    /** Throws if a fault could be taken for a worse one, or a tolerated pause for a fault. */
    void assertOrder() {
        Duration lastProbe =
                overdue().plus(deadWindow().multipliedBy(PROBES - 1).dividedBy(PROBES));
        Duration dead = overdue().plus(deadWindow());
        ascending("a pause ends before the last probe", pause().minusMillis(1), lastProbe, dead);
        ascending("a paused node keeps its connections", heartbeat(false).plus(dead), ABANDON_AFTER, SILENCE_GRACE);
        ascending("a paused switch does not hang", pause(), round().plus(hungWindow()), GRACE);
        ascending("switches that stall a round apart notice it", round().multipliedBy(2), hungWindow());
        ascending(
                "a paused node does not lose its router", pause(), routerRetry().multipliedBy(2));
        ascending("an election and a switch restart cause no fault", SWITCH_GRACE, ELECTION, GRACE, SILENCE_GRACE);
    }

    private void ascending(String rule, Duration... times) {
        for (int index = 1; index < times.length; index++) {
            if (times[index].compareTo(times[index - 1]) <= 0) {
                throw new IllegalStateException("%s violates the rule: %s".formatted(setting, rule));
            }
        }
    }

    private static Duration atMostHeartbeat(Duration time) {
        return Collections.min(List.of(time, GossipState.PERIOD));
    }
}
