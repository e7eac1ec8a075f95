package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends packets to the switch and waits for them to return as packet-ins. A register identifies each packet. */
final class PacketExchange implements Exchange {
    /** Holds the packet's sequence number, starting at 1. */
    static final Field SEQUENCE_REGISTER = Field.REG2;

    private final int firstXid;
    private final int table;
    private final @Nullable Match[] returned;
    private int arrivedCount;
    private int awaited;
    private CompletableFuture<Boolean> arrived = new CompletableFuture<>();

    PacketExchange(int firstXid, int count, int table) {
        this.firstXid = firstXid;
        this.table = table;
        this.returned = new Match[count];
    }

    int firstXid() {
        return firstXid;
    }

    /** Completes when the first {@code end} packets have returned. */
    synchronized CompletableFuture<Boolean> whenReturned(int end) {
        awaited = end;
        complete();
        return arrived;
    }

    synchronized int arrivedCount() {
        return arrivedCount;
    }

    private void complete() {
        if (arrivedCount == awaited) {
            arrived.complete(true);
        } else if (arrived.isDone() && !arrived.isCompletedExceptionally()) {
            arrived = new CompletableFuture<>();
        }
    }

    synchronized List<Match> fields() {
        return Arrays.stream(returned).flatMap(Stream::ofNullable).toList();
    }

    /** Records a packet-in. Ignores duplicates and packets from other tables. */
    synchronized void onPacketIn(Message.PacketIn packet) {
        int index = packet.fields()
                .term(SEQUENCE_REGISTER)
                .map(term -> (int) term.value() - 1)
                .orElse(-1);
        if (packet.table() == table && index >= 0 && index < returned.length && returned[index] == null) {
            returned[index] = packet.fields();
            arrivedCount++;
            if (arrivedCount == awaited) {
                arrived.complete(true);
            }
        }
    }

    @Override
    public boolean owns(int xid) {
        return Integer.compareUnsigned(xid - firstXid, returned.length + 1) < 0;
    }

    @Override
    public void receive(Message message) {
        if (!(message instanceof Message.Failure failure)) {
            throw Exchange.unexpected(message);
        }
        fail(Exchange.rejected("a packet", failure));
    }

    @Override
    public synchronized void fail(OpenFlowException cause) {
        arrived.completeExceptionally(cause);
    }
}
