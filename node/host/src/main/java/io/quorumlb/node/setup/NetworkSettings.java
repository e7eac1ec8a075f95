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
 * @param links the networks; empty if they are managed externally
 * @param control the node's control address, which is outside these networks
 */
public record NetworkSettings(
        String bridge,
        Path rundir,
        DatapathType datapathType,
        PortType portType,
        List<NetworkLink> links,
        IpAddress control) {
    public NetworkSettings {
        links = List.copyOf(links);
    }

    /** Returns the physical interfaces. */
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
