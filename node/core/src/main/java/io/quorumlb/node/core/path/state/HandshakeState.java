package io.quorumlb.node.core.path.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.node.core.report.state.HandshakeReport;
import java.util.Collections;
import java.util.SortedMap;

/**
 * The outcomes of the clients' handshakes on this node. Each map is by listener ID, and lacks the idle listeners.
 *
 * @param reports the part that the node gossips. A report is replaced only by one that does not resemble it
 * @param retried the source NAT controller's totals at the last flow dump
 */
public record HandshakeState(
        IdMap<HandshakeWindow> windows, IdMap<HandshakeReport> reports, SortedMap<Integer, Long> retried) {
    static final HandshakeState NONE = new HandshakeState(IdMap.empty(), IdMap.empty(), Collections.emptySortedMap());
}
