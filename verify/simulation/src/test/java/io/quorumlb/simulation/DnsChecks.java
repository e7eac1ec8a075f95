package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.MemberKey;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks {@link Invariant#MEMBERS_FOLLOW_DNS} for every committed state, against the responses of {@link SimDns}. */
final class DnsChecks {
    /** Allows for clock drift, and for the delay between a response and the step that handles it. */
    private static final Duration TOLERANCE = Duration.ofMillis(500);

    private final World world;
    private final Duration hold;
    private final Duration drain;

    /** By member ID, the earliest time at which its drain can have been proposed. */
    private final SortedMap<Integer, Long> drainedAfter = new TreeMap<>();

    /** The time of each address's last removal. Earlier responses cannot justify another one. */
    private final SortedMap<MemberKey, Long> removedAt = new TreeMap<>();

    private ClusterState before;
    private long index;
    private long checkedAt;

    DnsChecks(World world, Duration hold, Duration drain) {
        this.world = world;
        this.hold = hold;
        this.drain = drain;
        this.before = world.latest();
        this.index = world.checks.canon.lastIndex();
    }

    void watch() {
        while (index < world.checks.canon.lastIndex()) {
            ClusterState after = world.checks.canon.at(++index);
            if (after.revision() > before.revision()) {
                after.model().members().changedSince(before.model().members()).forEach(id -> check(after, id));
                before = after;
            }
        }
        checkedAt = world.now();
        world.scheduler.after(Duration.ofMillis(100), this::watch);
    }

    private void check(ClusterState after, int id) {
        Optional<Member> old = discovered(before, id);
        Optional<Member> now = discovered(after, id);
        if (old.isPresent() || now.isPresent()) {
            world.coverage.count(Measure.DNS_CHANGES);
        }
        if (old.isEmpty()) {
            now.ifPresent(member -> require(
                    world.dns.responses.stream()
                            .anyMatch(response -> response.addresses().contains(member.key())),
                    member,
                    "was in no response"));
        } else if (!old.get().is(Discovery.State.REMOVED)) {
            Member member = old.get();
            require(now.isPresent(), member, "was deleted without a drain");
            if (now.orElseThrow().is(Discovery.State.REMOVED)) {
                require(
                        world.nodes().stream().anyMatch(node -> wasMissing(node.id, member.key())),
                        member,
                        "was drained before the hold time");
                require(
                        after.generation(member.poolId()).orElseThrow().eligible().stream()
                                .flatMap(other -> after.model().members().find(other.id()).stream())
                                .anyMatch(Member::acceptsTraffic),
                        member,
                        "was drained although no other member serves");
                // The drain time counts from the proposal, which a fault of the leader's disk delays too.
                Duration delay = world.timeline.within(Condition.OfCluster.FAULT, FaultRecorder.INSTALLATION)
                        ? FaultRecorder.CATCH_UP
                        : Duration.ZERO;
                drainedAfter.put(id, world.timeline.proposalTime(checkedAt) - delay.toNanos());
                removedAt.put(
                        member.key(),
                        world.dns.responses.stream()
                                .filter(response -> !response.addresses().contains(member.key()))
                                .mapToLong(SimDns.Response::at)
                                .filter(at -> at <= world.now() - hold.toNanos())
                                .max()
                                .orElse(0));
            }
        } else if (now.isEmpty()) {
            require(
                    world.now() - drainedAfter.getOrDefault(id, 0L)
                            >= drain.minus(TOLERANCE).toNanos(),
                    old.get(),
                    "was deleted before the drain time");
        }
    }

    /** Returns true if the node got only successful responses without the address for the hold time. */
    private boolean wasMissing(NodeId node, MemberKey key) {
        long since = Long.MAX_VALUE;
        boolean listed = false;
        for (SimDns.Response response : world.dns.responses) {
            listed |= response.addresses().contains(key) && response.at() >= removedAt.getOrDefault(key, 0L);
            if (listed && response.node().equals(node)) {
                since = response.addresses().isEmpty() || response.addresses().contains(key)
                        ? Long.MAX_VALUE
                        : Math.min(since, response.at());
                if (response.at() - since >= hold.minus(TOLERANCE).toNanos()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static Optional<Member> discovered(ClusterState state, int id) {
        return state.model()
                .members()
                .find(id)
                .filter(member -> !member.retired() && member.discovery().isPresent());
    }

    private static void require(boolean condition, Member member, String otherwise) {
        if (!condition) {
            throw new InvariantViolation(Invariant.MEMBERS_FOLLOW_DNS, member.name() + " " + otherwise);
        }
    }
}
