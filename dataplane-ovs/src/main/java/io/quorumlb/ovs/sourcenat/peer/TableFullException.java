package io.quorumlb.ovs.sourcenat.peer;

import io.quorumlb.ovs.install.DatapathException;
import java.io.Serial;

/** A request was handled, but conntrack had no room for some of its copies. */
public final class TableFullException extends DatapathException {
    /** The message, which is also the sender's explanation for its unprotected connections. */
    public static final String REASON = "the conntrack table is full";

    @Serial
    private static final long serialVersionUID = 1L;

    private final transient NatPeers.Done result;

    public TableFullException(NatPeers.Done result) {
        super(Outcome.REFUSED, REASON);
        this.result = result;
    }

    /** Returns the result for a caller that can repeat single copies. */
    public NatPeers.Done result() {
        return result;
    }
}
