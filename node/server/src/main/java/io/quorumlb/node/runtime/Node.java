package io.quorumlb.node.runtime;

import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.raft.ClusterBootstrap;
import io.quorumlb.consensus.raft.RaftSettings;
import io.quorumlb.consensus.raft.RaftStartException;
import io.quorumlb.consensus.raft.RatisLog;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.core.state.NodeSettings;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;

/** Starts a node: waits until it may run, and then runs it as a {@link Forwarder} or a {@link Witness}. */
public final class Node {
    private Node() {}

    /**
     * Runs a node until its Raft log fails. Waits at startup while the disk is unwritable or the cluster has not
     * admitted the node.
     *
     * @param configuration a validated configuration
     * @param incarnation higher than at any earlier start of this node
     * @throws RaftLogFailedException if the Raft log is the cause
     * @throws IOException if the node cannot start or has to stop for another reason
     */
    public static void run(NodeConfiguration configuration, long incarnation) throws IOException, InterruptedException {
        NodeConfiguration effective;
        LogDirectory logDirectory;
        try (var gate = new StartupGate(configuration)) {
            gate.awaitWritableDisk();
            effective = configuration.withBootstrapNodes(bootstrap(configuration));
            RestoredIdentity.await(effective, effective.settings(incarnation), gate);
            logDirectory = ClusterAdmission.await(effective, effective.settings(incarnation), gate);
        }
        // Read again: a node that has just joined has learned the cluster's identity.
        ClusterBootstrap bootstrap = bootstrap(configuration);
        NodeSettings settings = effective
                .settings(incarnation)
                .withIdentity(bootstrap.identity())
                .withDisk(logDirectory.id())
                .withRandomTag(new SecureRandom().nextLong());
        RaftSettings raft =
                effective.raft(bootstrap).withStart(logDirectory.start()).withDisk(logDirectory.id());
        var node = new NodeContext(effective, settings, raft);
        try {
            // A second controller on this host must fail before it touches the switch.
            RatisLog.requireAvailable(raft);
            if (effective.isWitness()) {
                Witness.run(node);
            } else {
                new Forwarder(node).run();
            }
        } catch (RaftStartException e) {
            throw new RaftLogFailedException(e.fault(), String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Optional<RaftLogFailedException> reason = node.stopReason();
            if (reason.isPresent()) {
                throw reason.get();
            }
            throw e;
        }
    }

    private static ClusterBootstrap bootstrap(NodeConfiguration configuration) throws RaftLogFailedException {
        try {
            return ClusterBootstrap.read(configuration.log());
        } catch (IOException e) {
            throw new RaftLogFailedException(LogFault.STORED, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the version from the jar's manifest; empty when not run from a jar. */
    public static Optional<String> version() {
        return Optional.ofNullable(Node.class.getPackage().getImplementationVersion());
    }
}
