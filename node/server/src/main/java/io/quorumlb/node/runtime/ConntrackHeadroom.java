package io.quorumlb.node.runtime;

import io.quorumlb.linux.datapath.KernelConntrack;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether Linux's conntrack table is crowded. The host's firewall shares that table, and its new connections
 * need entries that Linux may evict. Thread-safe.
 */
final class ConntrackHeadroom {
    private static final int CROWDED_PERCENT = 70;
    private static final int RELIEVED_PERCENT = 60;
    private static final Logger LOG = LoggerFactory.getLogger(ConntrackHeadroom.class);

    private boolean crowded;

    /** Reads the kernel's counts. If they cannot be read, as on a kernel without conntrack, the state stays. */
    synchronized boolean read() {
        try {
            return update(KernelConntrack.entries(), KernelConntrack.entriesMax());
        } catch (IOException _) {
            return crowded;
        }
    }

    /** Returns the state after a count, with hysteresis. A limit of 0 means none. */
    synchronized boolean update(long entries, long limit) {
        boolean now = limit > 0 && entries * 100 >= limit * (crowded ? RELIEVED_PERCENT : CROWDED_PERCENT);
        if (now != crowded) {
            LOG.info(
                    "the host's conntrack table is {} crowded: {} of {} entries",
                    now ? "now" : "no longer",
                    entries,
                    limit);
        }
        crowded = now;
        return now;
    }
}
