package io.quorumlb.verify.cluster;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.verify.cluster.HeldConnections.Round;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Predicts the fate of 1000 connections when one member fails or returns, from the two slot tables and the switch's hash.
 *
 * <p>Only the connections of a failed member break. Connections in other moved slots stay on their member.
 */
final class ConnectionPrediction {
    /** The number of connections, each from its own source port. */
    static final int CONNECTIONS = 1000;

    private static final String CLIENT = "10.40.0.10";

    private final LabPool pool;
    private final int firstPort;
    private final SortedMap<Integer, String> before = new TreeMap<>();
    private final SortedMap<Integer, String> kept = new TreeMap<>();
    private final SortedSet<Integer> lost = new TreeSet<>();
    private final SortedSet<Integer> handedOver = new TreeSet<>();

    private ConnectionPrediction(LabPool pool, int firstPort, SlotTable from, SlotTable to, String member) {
        this.pool = pool;
        this.firstPort = firstPort;
        for (int port = firstPort; port < firstPort + CONNECTIONS; port++) {
            int slot = SlotPrediction.slot(pool, CLIENT, port);
            String owner = pool.memberName(from.owner(slot));
            String next = pool.memberName(to.owner(slot));
            before.put(port, owner);
            if (owner.equals(member)) {
                lost.add(port);
            } else {
                kept.put(port, owner);
                if (!owner.equals(next)) {
                    handedOver.add(port);
                }
            }
        }
    }

    /** Predicts connections that are open while the member fails. */
    static ConnectionPrediction ofLoss(LabPool pool, int firstPort, String member) {
        return new ConnectionPrediction(
                pool, firstPort, pool.tableWithout(List.of()), pool.tableWithout(List.of(member)), member);
    }

    /** Predicts for connections that were opened without the member and are open while it comes back. */
    static ConnectionPrediction ofReturn(LabPool pool, int firstPort, String member) {
        return new ConnectionPrediction(
                pool, firstPort, pool.tableWithout(List.of(member)), pool.tableWithout(List.of()), member);
    }

    /** Opens the connections. */
    HeldConnections open() {
        return HeldConnections.open(pool, firstPort, firstPort + CONNECTIONS - 1);
    }

    /** Returns the expected member before the change, by source port. */
    SortedMap<Integer, String> before() {
        return before;
    }

    /** Returns the expected member of each surviving connection, by source port. */
    SortedMap<Integer, String> kept() {
        return kept;
    }

    /** Returns the source ports of connections that must stay on their member although their slots move. */
    SortedSet<Integer> handedOver() {
        return handedOver;
    }

    /** Returns the differences between a round and the prediction. */
    List<String> complaints(Round round) {
        SortedSet<Integer> broken = new TreeSet<>(round.broken().keySet());
        SortedSet<Integer> survived = new TreeSet<>(lost);
        survived.removeAll(broken);
        broken.removeAll(lost);
        SortedMap<Integer, String> elsewhere = new TreeMap<>(round.members());
        elsewhere.entrySet().removeAll(kept.entrySet());
        return List.of(
                        "survived, must break: " + survived,
                        "broke, must survive: " + broken,
                        "answered by another member: " + elsewhere)
                .stream()
                .filter(complaint -> !complaint.endsWith("[]") && !complaint.endsWith("{}"))
                .toList();
    }

    /** Returns the pool, its algorithm and the predicted counts. */
    @Override
    public String toString() {
        return "%s (version %d): %d broken with their member, %d stayed, the slots of %d of them went to another one"
                .formatted(pool.poolName(), pool.version().number(), lost.size(), kept.size(), handedOver.size());
    }
}
