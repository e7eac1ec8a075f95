package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Checks that a client's new connections reach the member of its earlier ones while its pool has an affinity timeout. */
final class AffinityChecks {
    private static final long COPY_NANOS = Duration.ofSeconds(1).toNanos();

    /** A client's member since its first established connection, and the time of its last packet. */
    private record Binding(int host, Optional<Integer> memberId, long since, long lastPacketAt, CommittedEnds ends) {}

    private final World world;

    private final Map<Ipv4Address, Binding> bindings = new HashMap<>();
    /** When a client last used a second member, or a node that was cut off. Its member is unknown for a while. */
    private final Map<Ipv4Address, Long> ambiguousAt = new HashMap<>();

    AffinityChecks(World world) {
        this.world = world;
    }

    void onEstablished(ClientConnection connection) {
        Optional<Long> timeout = timeoutNanos();
        if (timeout.isEmpty()) {
            return;
        }
        Ipv4Address client = connection.tuple.client();
        int host = connection.socket().orElseThrow().host();
        if (!mayCountAsOlder(connection, host)) {
            bindings.putIfAbsent(
                    client,
                    new Binding(
                            host,
                            presentMember(host),
                            world.now(),
                            world.now(),
                            new CommittedEnds(world, connection, world.now() - COPY_NANOS, true)));
        }
    }

    /**
     * Records a packet that has reached its member.
     *
     * @param first true for the first packet of a connection
     */
    void onRequest(ClientConnection connection, boolean first) {
        Ipv4Address client = connection.tuple.client();
        Binding binding = bindings.remove(client);
        long timeout = timeoutNanos().orElse(0L);
        int host = connection.socket().orElseThrow().host();
        if (connection.path().stream()
                        .anyMatch(node ->
                                world.timeline.within(Condition.OfNode.NOT_COPYING.of(node), FaultRecorder.CATCH_UP))
                || timeout == 0) {
            ambiguousAt.put(client, world.now());
        }
        if (binding == null || world.now() - binding.lastPacketAt > timeout * 9 / 10) {
            return;
        }
        boolean covered = first
                && world.now() - binding.since > COPY_NANOS
                && ambiguousAt.getOrDefault(client, Long.MIN_VALUE) < binding.since - 2 * timeout
                && binding.memberId.isPresent()
                && binding.memberId.equals(presentMember(binding.host))
                && !mayCountAsOlder(connection, host)
                && world.faults.troubledSince(binding.since).size() <= 1
                && binding.ends.find().isEmpty();
        if (covered && host != binding.host) {
            throw new InvariantViolation(
                    Invariant.CLIENTS_KEEP_THEIR_MEMBER,
                    "%s reaches %s at %d ms, but the client has used %s from %d to %d ms; last packets: %s"
                            .formatted(
                                    connection.tuple,
                                    SimTopology.hostName(host),
                                    world.millis(world.now()),
                                    SimTopology.hostName(binding.host),
                                    world.millis(binding.since),
                                    world.millis(binding.lastPacketAt),
                                    connection.history()));
        }
        if (covered) {
            world.coverage.count(Measure.AFFINITY);
            int pool = pool(world.latest()).id();
            if (world.forwarders().stream().anyMatch(node -> node.ovs.hasClientLease(pool))) {
                world.coverage.count(Measure.AFFINITY_LEASE);
            }
        }
        if (host == binding.host) {
            bindings.put(client, new Binding(host, binding.memberId, binding.since, world.now(), binding.ends));
        } else {
            ambiguousAt.put(client, world.now());
        }
    }

    /** Such a flow goes to its slot's previous owner, which need not be the client's member. */
    private boolean mayCountAsOlder(ClientConnection connection, int host) {
        return connection.tuple.protocol() == Protocol.UDP && (isListenerLearning() || isDeletedAndLearning(host));
    }

    /** Returns true while a listener's unknown UDP flows count as older than its handover. */
    private boolean isListenerLearning() {
        return world.latest().handovers().listeners().values().stream()
                .anyMatch(change -> change.learningRevision() != 0);
    }

    /** Returns true while the unknown UDP flows in a deleted member's slots count as its older ones. */
    private boolean isDeletedAndLearning(int host) {
        ClusterState state = world.latest();
        return state.handovers().pools().find(pool(state).id()).stream()
                .filter(handover -> !handover.learning().isEmpty())
                .flatMap(handover -> handover.deleted().values().stream())
                .anyMatch(member -> member.key().equals(world.topology.key(host)));
    }

    /** A host that is deleted and added again can be another member, which has no clients. */
    private Optional<Integer> presentMember(int host) {
        ClusterState state = world.latest();
        return state.model().presentMembersOf(pool(state).id()).stream()
                .filter(member -> member.key().equals(world.topology.key(host)))
                .map(Member::id)
                .findFirst();
    }

    /** Returns the pool's affinity timeout; empty if it has none, or while it is empty. */
    private Optional<Long> timeoutNanos() {
        ClusterState state = world.latest();
        Pool pool = pool(state);
        return pool.affinityTimeout().filter(_ -> !state.empty(pool.id())).map(Duration::toNanos);
    }

    private static Pool pool(ClusterState state) {
        return state.model().pool(SimTopology.POOL).orElseThrow();
    }
}
