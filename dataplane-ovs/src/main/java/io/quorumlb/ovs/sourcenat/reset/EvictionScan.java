package io.quorumlb.ovs.sourcenat.reset;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the connections that a change of the flows has ended. */
public final class EvictionScan extends Scan {
    /** Up to this many members get a listing each, in which the kernel skips the other connections. */
    private static final int FILTERED_MAX = 4;

    /**
     * The connections to look for.
     *
     * @param all true at the start, when the changes are unknown
     */
    private record Wanted(boolean all, SortedSet<Integer> members, SortedSet<IpAddress> sources) {
        static Wanted of(boolean all) {
            return new Wanted(all, new TreeSet<>(), new TreeSet<>());
        }
    }

    private final Resets resets;
    private Wanted pending = Wanted.of(true);
    private Wanted running = Wanted.of(false);

    public EvictionScan(NatContext context, Resets resets) {
        super(context);
        this.resets = resets;
    }

    /** Compares the current rules with those before. */
    public void onChange(NatScope before) {
        NatScope now = context.scope();
        for (int member : now.membersLostSince(before)) {
            pending.members().add(member);
            resets.remember(member, before);
        }
        before.sources().stream()
                .filter(source -> !now.sources().contains(source))
                .forEach(pending.sources()::add);
    }

    public boolean isIdle() {
        return !isRunning() && !hasPending();
    }

    private boolean hasPending() {
        return pending.all()
                || !pending.members().isEmpty()
                || !pending.sources().isEmpty();
    }

    @Override
    protected Optional<NatTable.Listing> start() throws DatapathException {
        if (!hasPending() || !context.scope().rules().current()) {
            return Optional.empty();
        }
        if (pending.all() || !pending.sources().isEmpty() || pending.members().size() > FILTERED_MAX) {
            running = pending;
            pending = Wanted.of(false);
            return Optional.of(context.table().list(0, 0));
        }
        running = Wanted.of(false);
        running.members().add(pending.members().removeFirst());
        return Optional.of(context.table().list(running.members().first(), (int) ConntrackMark.MEMBER));
    }

    @Override
    protected boolean hasRoom() {
        return resets.hasRoom() && context.scope().rules().current();
    }

    /** A copy of another member may only have overtaken the change that adds the member. */
    @Override
    protected void visit(List<ClientSide> batch) throws DatapathException {
        NatScope scope = context.scope();
        List<ClientSide> ended = new ArrayList<>();
        List<ClientSide> kept = new ArrayList<>();
        for (ClientSide client : batch) {
            if (!client.state().isClosed()) {
                boolean suspect = running.all() || running.members().contains(client.member());
                (suspect && !scope.keeps(client) ? ended : kept).add(client);
            }
        }
        for (Optional<NatConnection> found : running.sources().isEmpty()
                ? List.<Optional<NatConnection>>of()
                : context.table().complete(kept)) {
            found.filter(connection -> running.sources()
                                    .contains(connection.reply().destination())
                            && !scope.sources().contains(connection.reply().destination()))
                    .ifPresent(connection -> ended.add(connection.client()));
        }
        resets.end(ended);
    }
}
