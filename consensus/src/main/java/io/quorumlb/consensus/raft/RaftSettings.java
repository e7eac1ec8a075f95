package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.model.NodeId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * This node's Raft configuration.
 *
 * @param self this node; one of the peers
 * @param peers the Raft address ({@code host:port}) of every node; written to the log as the voters at bootstrap, and
 *     read from the log on later starts
 * @param clusterId the cluster name; nodes of another cluster are rejected
 * @param directory the directory for the log and snapshots; created if necessary
 * @param identity distinguishes the cluster from the one that it was restored from, see {@link ClusterBootstrap}; empty
 *     if it was bootstrapped without state
 * @param electionMin the minimum election timeout, 50 ms..1 min
 * @param electionMax the maximum election timeout, {@code electionMin}..1 min
 * @param start whether the log was, or will be, started by bootstrap or by joining
 * @param disk the ID of the data directory, which determines the Ratis peer ID of an enrolled node; may be empty
 */
public record RaftSettings(
        NodeId self,
        SortedMap<NodeId, String> peers,
        String clusterId,
        Path directory,
        String identity,
        Duration electionMin,
        Duration electionMax,
        LogStart start,
        String disk) {
    private static final Duration ELECTION_MIN = Duration.ofMillis(50);
    private static final Duration ELECTION_MAX = Duration.ofMinutes(1);
    private static final int PORT_MAX = 65_535;

    /** Checks the ranges and copies the map. */
    public RaftSettings {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        if (!peers.containsKey(self)) {
            throw new IllegalArgumentException("node '%s' is not one of the peers %s".formatted(self, peers.keySet()));
        }
        peers.forEach(RaftSettings::requireAddress);
        if (clusterId.isBlank()) {
            throw new IllegalArgumentException("cluster id '%s' is blank".formatted(clusterId));
        }
        if (electionMin.compareTo(ELECTION_MIN) < 0
                || electionMin.compareTo(electionMax) > 0
                || electionMax.compareTo(ELECTION_MAX) > 0) {
            throw new IllegalArgumentException("election timeouts %d..%d ms: expected a range within %d..%d ms"
                    .formatted(
                            electionMin.toMillis(),
                            electionMax.toMillis(),
                            ELECTION_MIN.toMillis(),
                            ELECTION_MAX.toMillis()));
        }
    }

    /** Creates the settings of a node whose Ratis peer ID is its node ID. */
    public RaftSettings(
            NodeId self,
            SortedMap<NodeId, String> peers,
            String clusterId,
            Path directory,
            String identity,
            Duration electionMin,
            Duration electionMax,
            LogStart start) {
        this(self, peers, clusterId, directory, identity, electionMin, electionMax, start, "");
    }

    /** Returns the same settings with the ID of the data directory. */
    public RaftSettings withDisk(String other) {
        return new RaftSettings(self, peers, clusterId, directory, identity, electionMin, electionMax, start, other);
    }

    /** Returns the same settings with another start mode. */
    public RaftSettings withStart(LogStart other) {
        return new RaftSettings(self, peers, clusterId, directory, identity, electionMin, electionMax, other, disk);
    }

    private static void requireAddress(NodeId node, String address) {
        int port = port(address);
        if (host(address).isEmpty() || port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("address '%s' of node %s: expected host:port with a port in 1..%d"
                    .formatted(address, node, PORT_MAX));
        }
    }

    /** Returns the Raft group ID, which all nodes of the cluster derive identically. */
    public UUID groupId() {
        String name = identity.isEmpty() ? clusterId : clusterId + "\n" + identity;
        return UUID.nameUUIDFromBytes(("quorumlb " + name).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the directory in which Ratis keeps the group's log and snapshots. */
    public Path groupDirectory() {
        return directory.resolve(groupId().toString());
    }

    /** Returns the host on which this node listens. */
    String host() {
        return host(ownAddress());
    }

    /** Returns the port on which this node listens. */
    int port() {
        return port(ownAddress());
    }

    private String ownAddress() {
        return Optional.ofNullable(peers.get(self)).orElseThrow();
    }

    private static String host(String address) {
        int colon = address.lastIndexOf(':');
        return colon < 0 ? "" : address.substring(0, colon);
    }

    private static int port(String address) {
        String digits = address.substring(address.lastIndexOf(':') + 1);
        boolean number =
                !digits.isEmpty() && digits.length() <= 5 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Integer.parseInt(digits) : -1;
    }
}
