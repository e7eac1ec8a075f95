package io.quorumlb.node.setup;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import java.nio.file.Path;
import java.util.List;

/**
 * What the machine's network is to be made of.
 *
 * @param bridge name of the switch's bridge
 * @param rundir directory of Open vSwitch's sockets
 * @param datapathType what forwards packets
 * @param portType how a datapath in user space takes them from the networks
 * @param links the networks; none if the operator makes them so by other means
 * @param control the address by which nodes speak with each other, which is none of these networks
 */
public record NetworkSettings(
        String bridge,
        Path rundir,
        DatapathType datapathType,
        PortType portType,
        List<NetworkLink> links,
        IpAddress control) {
    /** Copies the list. */
    public NetworkSettings {
        links = List.copyOf(links);
    }

    /** Returns the interfaces with the cables. */
    List<String> physical() {
        return links.stream().map(NetworkLink::physical).toList();
    }

    /** Returns true if the machine's own network stack sees what the switch takes: the kernel's datapath takes it away before. */
    boolean kernelListens() {
        return datapathType == DatapathType.NETDEV;
    }
}
