package io.quorumlb.ovs.sourcenat.upkeep;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.OPENED_HERE;

import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.Fins;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Finds the connections whose reports the controller has missed: before its start, or because a queue overflowed. */
public final class RecoveryScan extends Scan {
    /** A pause lasts at least this long, and as long as the last listing, so that an overload causes no more work. */
    private static final long PAUSE_MIN = TimeUnit.SECONDS.toNanos(2);

    private final Announcer announcer;
    private final Consumer<ClientSide> observer;
    private boolean needed = true;
    private long startedAt;
    private long nextAt;

    /** Creates the scan, which also shows each connection to an observer. */
    public RecoveryScan(NatContext context, Announcer announcer, Consumer<ClientSide> observer) {
        super(context);
        this.announcer = announcer;
        this.observer = observer;
        nextAt = context.now();
    }

    public void onLoss() {
        if (!needed) {
            context.countResynchronisation();
        }
        needed = true;
    }

    @Override
    protected Optional<NatTable.Listing> start() throws DatapathException {
        if (!needed || context.now() - nextAt < 0) {
            return Optional.empty();
        }
        needed = false;
        startedAt = context.now();
        return Optional.of(context.table().list(0, 0));
    }

    @Override
    protected boolean hasRoom() {
        return announcer.waiting() < Announcer.WAITING_MAX / 16;
    }

    @Override
    protected void visit(List<ClientSide> batch) {
        for (ClientSide client : batch) {
            observer.accept(client);
            if (client.state().isCopied()) {
                if (client.fins() != Fins.NONE || (client.is(CARRIED) && !client.is(OPENED_HERE))) {
                    announcer.checkNow(client.request());
                }
            } else if (BacklogScan.awaitsCopy(client)) {
                announcer.checkLater(client);
            }
        }
    }

    @Override
    protected void finish() {
        nextAt = context.now() + Math.max(PAUSE_MIN, context.now() - startedAt);
    }
}
