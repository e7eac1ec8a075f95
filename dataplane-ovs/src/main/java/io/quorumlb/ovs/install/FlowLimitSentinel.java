package io.quorumlb.ovs.install;

import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects the end of a revalidation round where {@code revalidator/wait} is not available. Each round ends by clamping
 * the datapath flow limit to the configured maximum ({@code ofproto-dpif-upcall.c}, {@code udpif_revalidator}), so a
 * sentinel value above that maximum disappears when a round has ended.
 */
final class FlowLimitSentinel implements AutoCloseable {
    /**
     * Higher than any configured limit. Twice this value must fit 32 bits, or the switch flushes all datapath flows.
     */
    private static final long SENTINEL = 1_999_999_999;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
    private static final Pattern DATAPATH = Pattern.compile("(\\w+)@\\S+:");
    private static final Pattern LIMIT = Pattern.compile("\\s+flows\\s.*\\(limit (\\d+)\\)");

    private final UnixControl control;
    private final String datapath;
    private final SortedMap<String, Long> before;

    /**
     * Reads the current limits.
     *
     * @param datapath type of the datapath to watch, such as {@code netdev}
     * @throws UnixControlException if the switch does not report its limit
     */
    FlowLimitSentinel(UnixControl control, String datapath) throws UnixControlException {
        this.control = control;
        this.datapath = datapath;
        this.before = limits(control.call("upcall/show"));
        if (!before.containsKey(datapath)) {
            throw new UnixControlException("upcall/show does not report the flow limit of datapath " + datapath);
        }
    }

    /** Parses the flow limit of each datapath, by datapath type. */
    static SortedMap<String, Long> limits(String output) {
        SortedMap<String, Long> limits = new TreeMap<>();
        String currentDatapath = "";
        for (String line : output.lines().toList()) {
            Matcher header = DATAPATH.matcher(line);
            Matcher limit = LIMIT.matcher(line);
            if (header.matches()) {
                currentDatapath = header.group(1);
            } else if (limit.matches()) {
                limits.put(currentDatapath, Long.parseLong(limit.group(1)));
            }
        }
        return limits;
    }

    /** Sets the sentinel. The command always applies to all datapaths. */
    void set() throws UnixControlException {
        var _ = control.call("upcall/set-flow-limit", Long.toString(SENTINEL));
    }

    /**
     * Waits until a round has ended since the sentinel was set.
     *
     * @throws UnixControlException on timeout
     */
    void awaitReset(Duration limit) throws UnixControlException {
        long start = System.nanoTime();
        while (limits(control.call("upcall/show")).getOrDefault(datapath, 0L) == SENTINEL) {
            if (System.nanoTime() - start > limit.toNanos()) {
                throw new UnixControlException("no revalidation round ended within " + limit.toMillis() + " ms");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /**
     * Restores the limit that the switch had derived from its revalidation speed. The command takes one value for all
     * datapaths, so the highest is used and no datapath has to evict flows. A limit that is too high for a datapath
     * drops again with its next slow round.
     */
    @Override
    public void close() throws UnixControlException {
        if (control.isOpen()) {
            long highest = Collections.max(before.values());
            // A sentinel left by an earlier process disappears with the next round.
            var _ = control.call("upcall/set-flow-limit", Long.toString(highest));
        }
    }
}
