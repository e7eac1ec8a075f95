package io.quorumlb.node.peer;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeEvent;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The other nodes' Raft port, which a link uses when the peer port fails.
 *
 * @param number the TCP port, on the host of each peer port
 * @param isChecked returns true for the nodes whose Raft port is checked even while their peer port works
 * @param results receives the results of the checks; must not block
 */
public record RaftPort(int number, Predicate<NodeId> isChecked, Consumer<NodeEvent.PortsChecked> results) {}
