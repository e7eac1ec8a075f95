package io.quorumlb.node.shell;

import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.util.Optional;

/** The input and output with which a node serves without a quorum. */
public interface TakeoverPort {
    /** For a node without links and without a disk. Its probes have no results, so it takes nothing over. */
    TakeoverPort NONE = new TakeoverPort() {
        @Override
        public Optional<NodeEvent.RoutedEchoesFinished> send(NodeEffect.SendRoutedEchoes round) {
            return Optional.empty();
        }

        @Override
        public void respond(NodeEffect.RespondProvisionally request) {}

        @Override
        public void recordLeaderContact() {}

        @Override
        public void forgetLeaderContact() {}
    };

    /** Sends echo requests and waits for the replies; empty after a local error. Blocks in native calls. */
    Optional<NodeEvent.RoutedEchoesFinished> send(NodeEffect.SendRoutedEchoes round);

    /** Replaces the provisional responses of a link. Never blocks. */
    void respond(NodeEffect.RespondProvisionally request);

    /** Stores the current time. Never blocks. */
    void recordLeaderContact();

    /** Deletes the stored time, after the earlier writes and before the process exits. Never blocks. */
    void forgetLeaderContact();
}
