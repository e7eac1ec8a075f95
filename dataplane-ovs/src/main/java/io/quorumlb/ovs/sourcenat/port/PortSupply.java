package io.quorumlb.ovs.sourcenat.port;

import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.linux.datapath.KernelConntrack;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.DatapathType;
import java.io.IOException;
import java.time.Duration;

/**
 * The source ports that a node has for one member port, from one source address.
 *
 * @param closedTcp the time for which a closed TCP connection keeps its port
 * @param evicts whether the datapath takes a closed connection's port when it finds no free one
 * @param connectionsMax an upper bound of the connections that conntrack has now, open or closed
 */
public record PortSupply(int ports, Duration closedTcp, boolean evicts, long connectionsMax) {
    private static final int PORTS = 64_512;
    private static final int ENTRIES_PER_CONNECTION = 2;

    /** Reads the supply in the caller's network namespace. */
    public static PortSupply read(DatapathType datapath) {
        if (datapath == DatapathType.NETDEV) {
            return new PortSupply(PORTS, ConntrackTimeouts.MEMBER_TIME_WAIT, false, Long.MAX_VALUE);
        }
        ConntrackSysctl timeWait = ConntrackSysctl.TCP_TIMEOUT_TIME_WAIT;
        boolean evicts = KernelConntrack.evictsClosedEntries();
        try {
            return new PortSupply(
                    PORTS,
                    Duration.ofSeconds(timeWait.read(ConntrackSysctl.ROOT)),
                    evicts,
                    KernelConntrack.entries() / ENTRIES_PER_CONNECTION);
        } catch (IOException _) {
            // The doctor reports a sysctl that cannot be read.
            return new PortSupply(PORTS, Duration.ofSeconds(timeWait.usual()), evicts, Long.MAX_VALUE);
        }
    }

    /** Returns this supply with fewer ports, for flows whose range a test has narrowed. */
    public PortSupply withPorts(int count) {
        return new PortSupply(count, closedTcp, evicts, connectionsMax);
    }
}
