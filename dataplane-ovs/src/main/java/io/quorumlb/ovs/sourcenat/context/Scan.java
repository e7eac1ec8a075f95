package io.quorumlb.ovs.sourcenat.context;

import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One listing after another, each advanced by a batch per step. */
public abstract class Scan implements AutoCloseable {
    protected final NatContext context;
    private NatTable.@Nullable Listing listing;

    protected Scan(NatContext context) {
        this.context = context;
    }

    /** Returns the next listing, if one is due. */
    protected abstract Optional<NatTable.Listing> start() throws DatapathException;

    /** Returns false while the results of earlier batches are still queued. */
    protected boolean hasRoom() {
        return true;
    }

    protected abstract void visit(List<ClientSide> batch) throws DatapathException;

    /** Runs after the last batch of a listing. */
    protected void finish() {}

    protected final boolean isRunning() {
        return listing != null;
    }

    /** Handles one batch. Returns true if it has. */
    public final boolean step() throws DatapathException {
        NatTable.Listing running = listing == null ? start().orElse(null) : listing;
        listing = running;
        if (running == null || !hasRoom()) {
            return false;
        }
        visit(running.next());
        if (running.isDone()) {
            close();
            finish();
        }
        return true;
    }

    @Override
    public final void close() {
        if (listing != null) {
            listing.close();
            listing = null;
        }
    }
}
