package io.quorumlb.node.peer;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.wire.ConnectionCodec;
import io.quorumlb.node.wire.SourceNatCodec;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.TableMerge;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.proto.v1.ListConnectionsRequest;
import io.quorumlb.proto.v1.ListConnectionsResponse;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Writes a peer's connection table and source NAT connections into this node's switch. It reads the next message only when the switch has
 * processed the previous one. A transfer has its own connection, so that unread entries never delay gossip.
 */
public final class TableReceiver {
    /** The peer may queue the request, and then lists a whole part before it sends the first entry. */
    private static final Duration MESSAGE_TIMEOUT = Duration.ofSeconds(30);

    /** A transfer starts in the step that verifies the flows, and the source NAT table opens only after that step. */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(5);

    private static final int REASON_MAX = 300;

    private final PeerLinks links;
    private final ConnectionTable table;
    private final SourceNatTable sourceNat;

    public TableReceiver(PeerLinks links, ConnectionTable table, SourceNatTable sourceNat) {
        this.links = links;
        this.table = table;
        this.sourceNat = sourceNat;
    }

    /** Performs a transfer and returns its result. Blocks; an interrupt ends it. */
    public NodeEvent pull(NodeEffect.PullTable pull) {
        Optional<PeerLink> link = Optional.ofNullable(links.link(pull.peer()));
        if (link.isEmpty()) {
            return failed(pull, "no link to the node");
        }
        ManagedChannel channel = link.get().newChannel();
        try {
            boolean translates = sourceNat.isInUse();
            if (translates && !sourceNat.awaitReady(READY_TIMEOUT)) {
                return failed(pull, "this node's switch is not ready for source NAT connections");
            }
            var merge = new TableMerge(table, pull.replication().tag());
            if (pull.overrides()) {
                merge.distrustExistingEntries();
            }
            var request = ListConnectionsRequest.newBuilder()
                    .setCaller(link.get().caller())
                    .setSourceNat(translates);
            var call = PeerServiceGrpc.newBlockingV2Stub(channel).listConnections(request.build());
            try {
                return receive(pull, merge, call);
            } finally {
                discardRest(call);
            }
        } catch (StatusException e) {
            return failed(pull, describe(e.getStatus()));
        } catch (TimeoutException _) {
            return failed(pull, "the peer sent nothing for %d s".formatted(MESSAGE_TIMEOUT.toSeconds()));
        } catch (DatapathException | IllegalArgumentException e) {
            return failed(pull, String.valueOf(e.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return failed(pull, "interrupted");
        } finally {
            channel.shutdownNow();
        }
    }

    private NodeEvent.TableTransferred receive(
            NodeEffect.PullTable pull, TableMerge merge, BlockingClientCall<?, ListConnectionsResponse> call)
            throws StatusException, TimeoutException, DatapathException, InterruptedException {
        long entries = 0;
        boolean complete = false;
        while (true) {
            ListConnectionsResponse message = call.read(MESSAGE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (message == null) {
                return new NodeEvent.TableTransferred(pull.number(), entries, complete);
            }
            merge.write(message.getConnectionsList().stream()
                    .map(ConnectionCodec::fromWire)
                    .toList());
            if (message.getSourceNatConnectionsCount() > 0) {
                var _ = sourceNat.receive(new NatPeers.Request(
                        SourceNatCodec.fromWire(message.getSourceNatConnectionsList()), List.of()));
            }
            entries += message.getConnectionsCount() + message.getSourceNatConnectionsCount();
            complete = message.getComplete();
        }
    }

    /** Ends a call and reads it to its end. gRPC releases the buffer of a received message only within a read. */
    private static void discardRest(BlockingClientCall<?, ?> call) {
        call.cancel("the transfer has ended", null);
        boolean interrupted = Thread.interrupted();
        boolean ended = false;
        while (!ended) {
            try {
                ended = call.read() == null;
            } catch (StatusException _) {
                ended = true;
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static String describe(Status status) {
        return PeerLink.rootCauseMessage(status)
                .or(() -> Optional.ofNullable(status.getDescription()))
                .orElse(status.getCode().name());
    }

    private static NodeEvent failed(NodeEffect.PullTable pull, String reason) {
        return new NodeEvent.TableTransferFailed(pull.number(), PlainText.of(reason, REASON_MAX));
    }
}
