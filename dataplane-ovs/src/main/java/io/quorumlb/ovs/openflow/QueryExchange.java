package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.InstalledFlow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Dumps flows (one xid per filter) and the table statistics (last xid). */
final class QueryExchange implements Exchange {
    private final int firstXid;
    private final int filters;
    private final List<InstalledFlow> flows = new ArrayList<>();
    private final CompletableFuture<FlowQuery> result = new CompletableFuture<>();
    private final AtomicInteger parts = new AtomicInteger();
    private int filtersComplete;

    QueryExchange(int firstXid, int filters) {
        this.firstXid = firstXid;
        this.filters = filters;
    }

    CompletableFuture<FlowQuery> result() {
        return result;
    }

    /** Returns the number of reply parts received. */
    int parts() {
        return parts.get();
    }

    @Override
    public boolean owns(int xid) {
        return Integer.compareUnsigned(xid - firstXid, filters) <= 0;
    }

    @Override
    public void receive(Message message) {
        if (parts.incrementAndGet() > ReadExchange.PARTS_MAX || flows.size() > ReadExchange.FLOWS_MAX) {
            throw new MalformedMessageException("the dump has more than %d parts or %d flows"
                    .formatted(ReadExchange.PARTS_MAX, ReadExchange.FLOWS_MAX));
        }
        switch (message) {
            case Message.Flows(int xid, var part, boolean more)
            when filtersComplete < filters && xid == firstXid + filtersComplete -> {
                flows.addAll(part);
                filtersComplete += more ? 0 : 1;
            }
            // The statistics of all 255 tables fit into one part.
            case Message.Tables(int xid, var tables, boolean more)
            when filtersComplete == filters && xid == firstXid + filters && !more ->
                result.complete(new FlowQuery(flows, tables));
            case Message.Failure failure -> result.completeExceptionally(Exchange.rejected("the flow dump", failure));
            default -> throw Exchange.unexpected(message);
        }
    }

    @Override
    public void fail(OpenFlowException cause) {
        result.completeExceptionally(cause);
    }
}
