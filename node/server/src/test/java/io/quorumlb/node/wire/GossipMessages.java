package io.quorumlb.node.wire;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.maglev.Digest;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.report.state.CommittedDigest;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.report.state.RepairCounts;
import io.quorumlb.node.core.report.state.RouteGap;
import io.quorumlb.node.core.report.state.RouteReport;
import io.quorumlb.node.core.report.state.SourceNatReport;
import io.quorumlb.node.core.report.state.SwitchReport;
import io.quorumlb.node.core.report.state.TableReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.report.state.TakeoverReport;
import io.quorumlb.node.core.report.state.VerifiedRevision;
import io.quorumlb.node.core.report.state.VipReport;
import io.quorumlb.ovs.flow.SwitchSilence;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.proto.v1.GossipBeat;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Generates arbitrary valid gossip messages for tests. */
public final class GossipMessages {
    private static final long COUNT_MAX = 1L << 40;

    private GossipMessages() {}

    /** Returns a small beat of the owner, as if its record had the sequence as version. */
    public static Heartbeat beat(NodeId owner, long incarnation, long sequence) {
        return new Heartbeat(
                owner,
                incarnation,
                sequence,
                sequence,
                Duration.ZERO,
                new TreeMap<>(),
                new TreeMap<>(),
                Duration.ZERO,
                GossipState.PERIOD,
                UnknownBytes.NONE);
    }

    /** Returns the same on the wire, of the first incarnation. */
    public static GossipBeat wireBeat(NodeId owner, long sequence) {
        return GossipCodec.toWire(beat(owner, 1, sequence));
    }

    /** Returns a message of one beat. */
    public static GossipMessage of(Heartbeat beat) {
        return new GossipMessage(List.of(beat), List.of(), List.of(), List.of());
    }

    /** Returns a message of one beat and a whole record with observations of members 1..count. */
    public static GossipMessage large(NodeId owner, int count) {
        List<RecordEntry> entries = new ArrayList<>();
        for (int member = 1; member <= count; member++) {
            var seen = new Observation(
                    owner,
                    member,
                    Health.DOWN,
                    Suspicion.NONE,
                    Duration.ZERO,
                    "no answer within 500 ms",
                    false,
                    OptionalInt.empty(),
                    false);
            entries.add(new RecordEntry(
                    new EntryKey(EntryKey.MEMBER, member),
                    member,
                    new EntryContent.OfMember(seen, Duration.ofSeconds(1)),
                    UnknownBytes.NONE));
        }
        var delta = new RecordDelta(owner, 1, 0, count, count, entries);
        return new GossipMessage(List.of(beat(owner, 1, count)), List.of(delta), List.of(), List.of());
    }

    /** Returns a message drawn from all that a node could send. */
    public static GossipMessage any(RandomGenerator random) {
        List<Heartbeat> beats = new ArrayList<>();
        List<RecordDelta> deltas = new ArrayList<>();
        List<RecordVersion> held = new ArrayList<>();
        List<RecordVersion> wanted = new ArrayList<>();
        for (int node = 1; node <= 4; node++) {
            NodeId owner = new NodeId("n" + node);
            if (random.nextBoolean()) {
                beats.add(anyBeat(owner, random));
            }
            if (random.nextBoolean()) {
                deltas.add(anyDelta(owner, random));
            }
            if (random.nextBoolean()) {
                held.add(new RecordVersion(owner, count(random), count(random)));
            }
            if (random.nextBoolean()) {
                wanted.add(new RecordVersion(owner, count(random), count(random)));
            }
        }
        return new GossipMessage(beats, deltas, held, wanted);
    }

    private static Heartbeat anyBeat(NodeId owner, RandomGenerator random) {
        SortedMap<Duration, Duration> bounds = new TreeMap<>();
        for (int interval = 1; interval <= random.nextInt(4); interval++) {
            bounds.put(Duration.ofMillis(interval * 100L), millis(random));
        }
        return new Heartbeat(
                owner,
                count(random),
                count(random),
                count(random),
                millis(random),
                bounds,
                peers(random),
                millis(random),
                GossipState.PERIOD,
                UnknownBytes.NONE);
    }

    private static RecordDelta anyDelta(NodeId owner, RandomGenerator random) {
        long base = count(random);
        long version = base;
        List<RecordEntry> entries = new ArrayList<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            version += random.nextInt(1, 9);
            entries.add(anyEntry(owner, version, random));
        }
        return new RecordDelta(owner, count(random), base, version, version + random.nextInt(3), entries);
    }

    private static RecordEntry anyEntry(NodeId owner, long version, RandomGenerator random) {
        int id = random.nextInt(1, 1000);
        return switch (random.nextInt(5)) {
            case 0 -> entry(EntryKey.NODE, 0, version, new EntryContent.OfNode(report(random)));
            case 1 -> entry(EntryKey.POOL, id, version, new EntryContent.OfPool(pool(id, random)));
            case 2 -> entry(EntryKey.MEMBER, id, version, new EntryContent.Tombstone());
            case 3 ->
                new RecordEntry(new EntryKey(7, id), version, new EntryContent.Unknown(), UnknownBytes.of(new byte[] {
                    1, 2, (byte) random.nextInt()
                }));
            default -> {
                var seen = new Observation(
                        owner,
                        id,
                        pick(random, List.of(Health.values())),
                        pick(random, List.of(Suspicion.values())),
                        Duration.ZERO,
                        text(random),
                        random.nextBoolean(),
                        id % 3 == 0 ? OptionalInt.empty() : OptionalInt.of(id % 2 * 1000),
                        id % 5 == 0,
                        id % 7 == 0,
                        id % 4 == 0 ? List.of(IpAddress.parse("192.0.2.50")) : List.of());
                yield entry(EntryKey.MEMBER, id, version, new EntryContent.OfMember(seen, millis(random)));
            }
        };
    }

    private static RecordEntry entry(int kind, int id, long version, EntryContent content) {
        return new RecordEntry(new EntryKey(kind, id), version, content, UnknownBytes.NONE);
    }

    private static Optional<Fingerprint> fingerprint(RandomGenerator random) {
        Digest table = Fingerprint.digest(List.of(random.nextInt(65_536)));
        return switch (random.nextInt(3)) {
            case 0 -> Optional.empty();
            case 1 -> Optional.of(new Fingerprint(table, Optional.empty(), text(random)).withMarkError("no nftables"));
            default ->
                Optional.of(new Fingerprint(table, Fingerprint.digest(List.of(random.nextInt(65_536))))
                        .withMarks(List.of(1)));
        };
    }

    static NodeReport report(RandomGenerator random) {
        List<PoolReport> pools = new ArrayList<>();
        for (int pool = 1; pool <= random.nextInt(4); pool++) {
            pools.add(pool(pool, random));
        }
        Leadership leadership = switch (random.nextInt(3)) {
            case 0 -> new Leadership.Leading(count(random));
            case 1 -> new Leadership.Following(count(random), new NodeId("leader"));
            default -> new Leadership.Searching(count(random));
        };
        SwitchReport datapath = new SwitchReport(
                random.nextBoolean(),
                random.nextBoolean(),
                text(random),
                text(random),
                text(random),
                random.nextInt(Integer.MAX_VALUE),
                new RepairCounts(random.nextInt(100), random.nextInt(100), random.nextInt(100)),
                random.nextBoolean(),
                count(random),
                count(random),
                count(random),
                millis(random),
                millis(random),
                fingerprint(random),
                new TableReport(TableStatus.FILLING, "it was paused", new TreeSet<>(List.of(new MacAddress(2)))),
                Optional.of(new VerifiedRevision(
                                count(random),
                                new TreeMap<>(Map.of(7, new VerifiedRevision.Lag(count(random), text(random))))))
                        .filter(_ -> random.nextBoolean()),
                Optional.of(new SourceNatReport(
                                count(random),
                                new TreeSet<>(List.of(new NodeId("n2"))),
                                random.nextBoolean() ? "" : "copying has stalled"))
                        .filter(_ -> random.nextBoolean()),
                true,
                pick(random, List.of(SwitchSilence.values())));
        return new NodeReport(
                leadership,
                count(random),
                digest(random).map(known -> new CommittedDigest(count(random), known)),
                datapath,
                pools,
                random.nextBoolean(),
                text(random),
                routes(random),
                text(random),
                random.nextBoolean(),
                peers(random),
                gateways(random),
                new CertificateReport(
                        end(random),
                        end(random),
                        List.of(PeerTls.values()).get(random.nextInt(PeerTls.values().length))),
                random.nextInt(3),
                text(random),
                List.of(
                        Condition.ofNode("n2", FindingCode.DISK_SLOW, text(random)),
                        Condition.ofCluster(FindingCode.POOL_EMPTY, text(random))
                                .about(Condition.Kind.POOL, "web")),
                List.of(new Defect(
                        Defect.Scope.POOL,
                        3,
                        "planning",
                        "java.lang.IllegalStateException",
                        new TreeSet<>(List.of(4)))),
                List.of(),
                random.nextBoolean());
    }

    private static RouteReport routes(RandomGenerator random) {
        IpAddress vip = IpAddress.parse(random.nextBoolean() ? "10.99.0.10" : "fd00:99::10");
        var vips = new TreeSet<IpAddress>(random.nextBoolean() ? List.of(vip) : List.of());
        return new RouteReport(
                List.of(new BgpSession(text(random), random.nextBoolean(), text(random))),
                List.of(new RouteGap(vip.family(), vips, random.nextBoolean(), text(random))),
                random.nextBoolean());
    }

    private static Optional<Instant> end(RandomGenerator random) {
        return random.nextBoolean()
                ? Optional.empty()
                : Optional.of(Instant.ofEpochSecond(random.nextLong(1, 1L << 40)));
    }

    private static GatewayReport gateways(RandomGenerator random) {
        SortedMap<String, IpAddress> addresses = new TreeMap<>();
        addresses.put("p2", IpAddress.parse("10.20.0." + random.nextInt(1, 255)));
        addresses.put("p3", IpAddress.parse("fd00:30::" + random.nextInt(1, 255)));
        return new GatewayReport(
                addresses,
                new TreeSet<>(List.of(new NodeId("n" + random.nextInt(1, 9)))),
                new TreeSet<>(List.of(new NodeId("n9"))),
                new TreeSet<>(List.of(IpAddress.parse("10.20.0." + random.nextInt(1, 255)))),
                new TreeSet<>(List.of(IpAddress.parse("10.10.0." + random.nextInt(1, 255)))),
                new TreeMap<>(),
                VipReport.NONE,
                Optional.of(new MacAddress(0x0200_0000_0001L)),
                new TreeSet<>(List.of(IpAddress.parse("10.10.0.1"))),
                List.of(InterfacePrefix.parse("10.10.0.0/24")),
                new TreeMap<>(Map.of("segment/p2", true, "uplink/IPV4", false)),
                random.nextBoolean() ? PathReport.NONE : paths(random),
                random.nextBoolean() ? TakeoverReport.NONE : takeover(random));
    }

    private static TakeoverReport takeover(RandomGenerator random) {
        List<IpAddress> held = List.of(IpAddress.parse("10.20.0.50"), IpAddress.parse("2001:db8::50"));
        return new TakeoverReport(
                new TreeSet<>(held.subList(0, random.nextInt(3))),
                random.nextLong(Long.MAX_VALUE),
                random.nextBoolean() ? "" : "has no router in segment p2");
    }

    private static PathReport paths(RandomGenerator random) {
        IpAddress address = IpAddress.parse(random.nextBoolean() ? "10.20.0.7" : "fd00:30::7");
        var blocked =
                new PathReport.Blocked(address, random.nextInt(1, 65_536), random.nextBoolean(), random.nextBoolean());
        var echoes = new PathReport.Echoes(random.nextInt(100, 2000), random.nextInt(100), random.nextInt(9001));
        var link =
                new PathReport.Link(random.nextInt(9001), random.nextBoolean(), new TreeMap<>(Map.of(address, echoes)));
        return new PathReport(
                new TreeMap<>(Map.of(random.nextInt(1, 1000), blocked)),
                new TreeSet<>(List.of(random.nextInt(1, 1000))),
                new TreeMap<>(Map.of("segment/p2", link)),
                new PathReport.FreshChecks(
                        new TreeMap<>(Map.of(random.nextLong(), new TreeSet<>(List.of(random.nextInt(1, 1000))))),
                        new TreeSet<>(List.of(random.nextLong()))));
    }

    private static List<Hold> holds(RandomGenerator random) {
        return random.nextBoolean() ? List.of() : List.of(new Hold("mass-failure-held", text(random)));
    }

    private static PoolReport pool(int id, RandomGenerator random) {
        InstallState state = pick(random, List.of(InstallState.values()));
        return new PoolReport(
                id,
                count(random),
                digest(random),
                digest(random),
                digest(random),
                state,
                text(random),
                holds(random),
                digest(random),
                digest(random),
                random.nextBoolean(),
                count(random));
    }

    private static SortedMap<NodeId, Duration> peers(RandomGenerator random) {
        SortedMap<NodeId, Duration> peers = new TreeMap<>();
        for (int peer = 1; peer <= random.nextInt(4); peer++) {
            peers.put(new NodeId("peer-" + peer), millis(random));
        }
        return peers;
    }

    private static <T> T pick(RandomGenerator random, List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static long count(RandomGenerator random) {
        return random.nextLong(COUNT_MAX);
    }

    private static Duration millis(RandomGenerator random) {
        return Duration.ofMillis(random.nextLong(1L << random.nextInt(1, 33)));
    }

    private static Optional<Digest> digest(RandomGenerator random) {
        return random.nextInt(4) == 0
                ? Optional.empty()
                : Optional.of(new Digest("%016x".formatted(random.nextLong()).repeat(4)));
    }

    private static String text(RandomGenerator random) {
        return random.nextInt(3) == 0 ? "" : "no answer – " + random.nextInt();
    }
}
