package io.quorumlb.storm.run.plan;

import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Site;
import java.util.List;

/** A pool that carries the storm's traffic, with one TCP and one UDP listener on its own VIP. */
public record Service(Layout layout, Mode mode, boolean ipv6, OnFailure onFailure) {
    /** The names of all objects that a storm creates begin with this. */
    public static final String PREFIX = "storm-";

    public static final int SLOTS = 256;
    public static final int WEIGHT = 100;

    /** Longer than the silences of {@code chaos/storm_traffic.py}, and short enough for handovers to end. */
    private static final int IDLE_TIMEOUT_MILLIS = 60_000;

    /** Returns the pool's name. */
    public String pool() {
        return PREFIX + mode.label();
    }

    public String vip() {
        return ipv6 ? layout.vip6(mode.vipIndex) : layout.vip(mode.vipIndex);
    }

    /** Returns the members' names, which are those of their hosts. */
    public List<String> members() {
        return layout.members(mode);
    }

    /** Returns a member with its initial settings. */
    public Member member(String name) {
        String host = ipv6 && mode != Mode.TUNNEL ? "[" + layout.address6(name) + "]" : layout.address(name);
        return Member.newBuilder()
                .setName(name)
                .setPool(pool())
                .setSegment(layout.segment(name))
                .setAddress(host + ":" + mode.memberPort)
                .setWeight(WEIGHT)
                .build();
    }

    /** Returns both listeners. Direct and tunnel pools cannot translate ports. */
    public List<Listener> listeners() {
        boolean direct = mode.forwarding() == Forwarding.FORWARDING_DIRECT || mode == Mode.TUNNEL;
        int udpPort = mode == Mode.NAT ? 5354 : 5355;
        Listener common = Listener.newBuilder().setVip(vip()).setPool(pool()).build();
        return List.of(
                common.toBuilder()
                        .setName(pool() + "-tcp")
                        .setProtocol(Protocol.PROTOCOL_TCP)
                        .setPort(direct ? mode.memberPort : 80)
                        .build(),
                common.toBuilder()
                        .setName(pool() + "-udp")
                        .setProtocol(Protocol.PROTOCOL_UDP)
                        .setPort(direct ? udpPort : 53)
                        .setMemberPort(udpPort)
                        .setFragments(true)
                        .build());
    }

    /**
     * Returns all objects. The flapping and disruption guards are off, because their holds outlast a calm period and
     * the pool would not converge.
     */
    public Site manifest() {
        Pool.Builder pool = mode.configure(Pool.newBuilder())
                .setName(pool())
                .setOnFailure(onFailure)
                .setSlots(SLOTS)
                .setTcpIdleTimeoutMillis(IDLE_TIMEOUT_MILLIS)
                .setUdpIdleTimeoutMillis(IDLE_TIMEOUT_MILLIS)
                .setGuards(PoolGuards.newBuilder().setFlapLimit(0).setMovedMaxPercent(100))
                .setMonitor(HealthMonitor.newBuilder()
                        .setType(MonitorType.MONITOR_TYPE_HTTP)
                        .setPath("/health")
                        .setIntervalMillis(1000)
                        .setTimeoutMillis(500)
                        .setRise(2)
                        .setFall(3));
        return Site.newBuilder()
                .addPools(pool)
                .addAllMembers(members().stream().map(this::member).toList())
                .addAllListeners(listeners())
                .build();
    }

    @Override
    public String toString() {
        return "%s at %s, on failure %s"
                .formatted(pool(), vip(), onFailure == OnFailure.ON_FAILURE_DRAIN ? "drain" : "reset");
    }
}
