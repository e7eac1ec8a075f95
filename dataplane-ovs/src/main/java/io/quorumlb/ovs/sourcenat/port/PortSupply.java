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
 */
public record PortSupply(int ports, Duration closedTcp, boolean evicts) {
    private static final int PORTS = 64_512;

    /** Reads the supply in the caller's network namespace. */
    public static PortSupply read(DatapathType datapath) {
        if (datapath == DatapathType.NETDEV) {
            return new PortSupply(PORTS, ConntrackTimeouts.MEMBER_TIME_WAIT, false);
        }
        long seconds;
        try {
            seconds = ConntrackSysctl.TCP_TIMEOUT_TIME_WAIT.read(ConntrackSysctl.ROOT);
        } catch (IOException _) {
            // The doctor reports that.
            seconds = ConntrackSysctl.TCP_TIMEOUT_TIME_WAIT.usual();
        }
        return new PortSupply(PORTS, Duration.ofSeconds(seconds), KernelConntrack.evictsClosedEntries());
    }
}
