package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.DiscoveredMember;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.DiscoveryProblem;
import io.quorumlb.proto.v1.SyncDiscovered;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts DNS sources, discovered members and their log entry. Errors are reported as in {@link ModelCodec}. */
public final class DiscoveryCodec {
    private DiscoveryCodec() {}

    static io.quorumlb.proto.v1.DnsSource toWire(DnsSource source) {
        return io.quorumlb.proto.v1.DnsSource.newBuilder()
                .setName(source.name())
                .setPort(source.port())
                .setIpv6(source.family() == IpFamily.IPV6)
                .addAllServers(
                        source.servers().stream().map(MemberKey::toString).toList())
                .setSegment(source.segment().orElse(""))
                .setTtlMinMillis((int) source.ttlMin().toMillis())
                .setTtlMaxMillis((int) source.ttlMax().toMillis())
                .setHoldMillis((int) source.hold().toMillis())
                .setDrainMillis((int) source.drain().toMillis())
                .build();
    }

    /** Returns the source, or empty if no field is set. */
    static Optional<DnsSource> fromWire(io.quorumlb.proto.v1.DnsSource message) {
        if (message.equals(message.getDefaultInstanceForType())) {
            return Optional.empty();
        }
        if (message.getName().isEmpty()) {
            throw WireField.missing("pool.dns.name");
        }
        var defaults = DnsSource.withDefaults(message.getName(), WireField.number("pool.dns.port", message.getPort()));
        return Optional.of(defaults.with()
                .family(message.getIpv6() ? IpFamily.IPV6 : IpFamily.IPV4)
                .servers(message.getServersList().stream()
                        .map(text -> WireField.parse("pool.dns.servers", text, DiscoveryCodec::parseServer))
                        .toList())
                .segment(Optional.of(message.getSegment()).filter(name -> !name.isEmpty()))
                .ttlMin(duration(message.getTtlMinMillis(), defaults.ttlMin()))
                .ttlMax(duration(message.getTtlMaxMillis(), defaults.ttlMax()))
                .hold(duration(message.getHoldMillis(), defaults.hold()))
                .drain(duration(message.getDrainMillis(), defaults.drain()))
                .build());
    }

    private static MemberKey parseServer(String text) {
        boolean hasPort =
                text.startsWith("[") || text.chars().filter(c -> c == ':').count() == 1;
        return hasPort ? MemberKey.parse(text) : new MemberKey(IpAddress.parse(text), DnsSource.SERVER_PORT);
    }

    private static Duration duration(int millis, Duration defaultValue) {
        return millis == 0 ? defaultValue : Duration.ofMillis(Integer.toUnsignedLong(millis));
    }

    static io.quorumlb.proto.v1.Discovery toWire(Discovery discovery) {
        return io.quorumlb.proto.v1.Discovery.newBuilder()
                .setState(WireEnums.DISCOVERY_STATE.toWire(discovery.state()))
                .setPriority(discovery.priority())
                .build();
    }

    static Discovery fromWire(io.quorumlb.proto.v1.Discovery message) {
        return new Discovery(
                WireEnums.DISCOVERY_STATE.fromWire("member.discovery.state", message.getState()),
                WireField.number("member.discovery.priority", message.getPriority()));
    }

    static SyncDiscovered toWire(Command.SyncDiscovered sync) {
        var message = SyncDiscovered.newBuilder()
                .setPoolId(sync.poolId())
                .setRevision(sync.revision())
                .setGeneration(sync.generation())
                .setProblem(sync.problem())
                .setAtMillis(sync.atMillis());
        sync.members()
                .forEach(member -> message.addMembersBuilder()
                        .setAddress(member.key().toString())
                        .setSegmentId(member.segmentId())
                        .setWeight(member.weight())
                        .setDiscovery(toWire(member.discovery())));
        return message.build();
    }

    static Command.SyncDiscovered fromWire(SyncDiscovered message) {
        return new Command.SyncDiscovered(
                message.getPoolId(),
                message.getRevision(),
                message.getGeneration(),
                message.getMembersList().stream()
                        .map(member -> new DiscoveredMember(
                                WireField.parse(
                                        "sync_discovered.members.address", member.getAddress(), MemberKey::parse),
                                member.getSegmentId(),
                                member.getWeight(),
                                fromWire(member.getDiscovery())))
                        .toList(),
                message.getProblem(),
                message.getAtMillis());
    }

    /** Returns the discovery problems of the given pools. */
    public static List<DiscoveryProblem> problems(ClusterState state, Collection<Pool> pools) {
        return pools.stream()
                .flatMap(pool -> state
                        .discoveryProblems()
                        .find(pool.id())
                        .map(text -> DiscoveryProblem.newBuilder()
                                .setPoolId(pool.id())
                                .setMessage(text)
                                .build())
                        .stream())
                .toList();
    }

    static IdMap<String> problems(List<DiscoveryProblem> messages) {
        SortedMap<Integer, String> problems = new TreeMap<>();
        messages.forEach(problem ->
                SnapshotCodec.put(problems, "discovery_problems", problem.getPoolId(), problem.getMessage()));
        return IdMap.of(problems);
    }
}
