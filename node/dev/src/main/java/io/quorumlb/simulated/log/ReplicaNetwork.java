package io.quorumlb.simulated.log;

import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import java.util.Optional;

/** The network between the simulated replicas; each direction is independent. */
@FunctionalInterface
public interface ReplicaNetwork {
    /** Returns the latency of the next message; empty if it is lost. Called once per message. */
    Optional<Duration> delay(NodeId from, NodeId to);
}
