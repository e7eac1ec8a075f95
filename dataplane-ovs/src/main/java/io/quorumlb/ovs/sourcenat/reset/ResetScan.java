package io.quorumlb.ovs.sourcenat.reset;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;

import io.quorumlb.net.ConnectionReset;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.query.FilteredListing;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the connections that an operator has reset. At its start it repeats all resets, because it may have missed some. */
public final class ResetScan extends Scan {
    /** Further ones are left to the listing. */
    private static final int REPORTED_MAX = 256;

    private final Resets resets;
    private final Set<Tuple> reported = new LinkedHashSet<>();
    private final List<ConnectionReset> pending;
    private List<ConnectionReset> running = List.of();

    public ResetScan(NatContext context, Resets resets) {
        super(context);
        this.resets = resets;
        pending = new ArrayList<>(context.scope().rules().resets());
    }

    /** Compares the current rules with those before. */
    public void onChange(NatScope before) {
        List<ConnectionReset> current = context.scope().rules().resets();
        if (!current.equals(before.rules().resets())) {
            pending.retainAll(current);
            current.stream()
                    .filter(reset -> !before.rules().resets().contains(reset))
                    .forEach(pending::add);
        }
    }

    @Override
    protected Optional<NatTable.Listing> start() throws DatapathException {
        if (pending.isEmpty()) {
            return Optional.empty();
        }
        running = List.copyOf(pending);
        pending.clear();
        return Optional.of(
                running.size() == 1
                        ? new FilteredListing(context, running.getFirst().filter())
                        : context.table().list(COPIED, COPIED));
    }

    @Override
    protected boolean hasRoom() {
        return resets.hasRoom();
    }

    @Override
    protected void visit(List<ClientSide> batch) throws DatapathException {
        end(
                running,
                batch.stream().filter(this::isCovered).map(ClientSide::request).toList());
    }

    /**
     * Notes a connection that a packet has reported. A report that crosses the deletion puts it into the index of the
     * userspace datapath again.
     */
    public void onReported(NatCopy copy) {
        if (reported.size() < REPORTED_MAX
                && !copy.isClosed()
                && context.scope().isReset(context.scope().rules().resets(), copy)) {
            reported.add(copy.request());
        }
    }

    public void endReported() throws DatapathException {
        if (!reported.isEmpty() && hasRoom()) {
            end(context.scope().rules().resets(), List.copyOf(reported));
            reported.clear();
        }
    }

    /** The connections are read again, because a client may have reused its port meanwhile. */
    private void end(List<ConnectionReset> orders, List<Tuple> requests) throws DatapathException {
        resets.endByOperator(context.table().byRequest(requests).stream()
                .flatMap(Optional::stream)
                .filter(connection -> isOpenCopy(connection.client())
                        && context.scope().isReset(orders, context.scope().copy(connection, false)))
                .toList());
    }

    private static boolean isOpenCopy(ClientSide client) {
        return client.state().isLasting() && client.member() != 0;
    }

    private boolean isCovered(ClientSide client) {
        return isOpenCopy(client)
                && running.stream()
                        .anyMatch(reset -> reset.covers(client.stamp())
                                && reset.filter().matchesMember(client.member())
                                && reset.filter()
                                        .matchesClient(
                                                client.request().source(),
                                                client.request().sourcePort()));
    }
}
