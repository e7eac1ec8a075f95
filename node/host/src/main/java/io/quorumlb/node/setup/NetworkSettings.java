package io.quorumlb.node.setup;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import java.nio.file.Path;
import java.util.List;

/**
 * The desired host network.
 *
 * @param bridge the bridge name
 * @param rundir the directory of the Open vSwitch sockets
 * @param datapathType the datapath type
 * @param portType the port type of the userspace datapath
 * @param links the networks on dedicated interfaces
 * @param shared the networks on interfaces that the host keeps
 * @param control the node's control address, which is outside the dedicated networks
 */
public record NetworkSettings(
        String bridge,
        Path rundir,
        DatapathType datapathType,
        PortType portType,
        List<NetworkLink> links,
        List<SharedLink> shared,
        IpAddress control) {
    public NetworkSettings {
        links = List.copyOf(links);
        shared = List.copyOf(shared);
    }

    /** Creates settings without shared links. */
    public NetworkSettings(
            String bridge,
            Path rundir,
            DatapathType datapathType,
            PortType portType,
            List<NetworkLink> links,
            IpAddress control) {
        this(bridge, rundir, datapathType, portType, links, List.of(), control);
    }

    /** Returns true if setup creates the network; false if it is managed externally. */
    public boolean isManaged() {
        return !links.isEmpty() || !shared.isEmpty();
    }

    /** Returns the dedicated physical interfaces. */
    List<String> physical() {
        return links.stream().map(NetworkLink::physical).toList();
    }

    /**
     * Returns true if frames on the bridge's ports also reach the host's network stack. The kernel datapath consumes
     * them first.
     */
    boolean hostSeesFrames() {
        return datapathType == DatapathType.NETDEV;
    }
}
