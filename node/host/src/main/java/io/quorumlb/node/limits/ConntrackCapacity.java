package io.quorumlb.node.limits;

import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import java.util.Locale;

/**
 * The connections that the kernel's conntrack table holds once the node has sized it. Every node holds the connections
 * of the whole cluster, so the node with the smallest table sets the cluster's capacity.
 *
 * @param entries the limit of the table
 * @param closedSeconds the time for which a closed TCP connection keeps its entries
 */
public record ConntrackCapacity(long entries, long closedSeconds) {
    private static final long ENTRIES_PER_CONNECTION = 2;
    private static final long SOURCE_PORTS = 64_512;

    /** Returns this host's capacity, also before the node has started or the module is loaded. */
    public static ConntrackCapacity read() {
        return read(ProcFiles.SYSTEM);
    }

    static ConntrackCapacity read(ProcFiles proc) {
        String setting = KernelLimit.CONNTRACK_ENTRIES.setting();
        long current = proc.sysctl(setting).orElse(0);
        ConntrackSysctl timeWait = ConntrackSysctl.TCP_TIMEOUT_TIME_WAIT;
        return new ConntrackCapacity(
                current > 0 && proc.isReadOnly(setting)
                        ? current
                        : Math.max(current, LimitSizes.conntrackEntries(proc.memoryBytes())),
                timeWait.desired(
                        proc.sysctl(timeWait.key()).orElse(timeWait.usual()),
                        ConntrackTimeouts.MEMBER_TIME_WAIT.toSeconds()));
    }

    /** Describes the capacity with source NAT, the default mode, in two lines. */
    public String describe() {
        long connections = entries / ENTRIES_PER_CONNECTION;
        return String.format(
                Locale.ROOT,
                "Capacity with source NAT: %,d connections, counting closed ones for %d s (nf_conntrack_max is %d)%n"
                        + "  that is at most %,d new TCP connections per second; before Linux 6.5, %,d per member and source address",
                connections,
                closedSeconds,
                entries,
                connections / closedSeconds,
                Math.min(connections, SOURCE_PORTS) / closedSeconds);
    }
}
