package io.quorumlb.node.cli;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.limits.ConntrackCapacity;
import io.quorumlb.node.setup.SharedLink;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;

/** The steps of {@code init} and {@code join} that use the host's network and services. They need root. */
interface HostControl {
    /** The result of connecting to a TCP port. */
    enum Port {
        OPEN,
        /** The connection was refused: nothing listens, or a firewall rejects it. */
        CLOSED,
        /** There was no response or an ICMP error: a firewall blocks the port, or the host is down. */
        BLOCKED
    }

    /**
     * Returns the MAC address of each target that answers ARP or NDP.
     *
     * @param senders the targets, each with the local address from which to query it
     */
    SortedMap<IpAddress, MacAddress> resolve(String interfaceName, SortedMap<IpAddress, IpAddress> senders)
            throws IOException;

    /** Returns the reason why an interface cannot be a shared link, with the remedy; empty if it can. */
    Optional<String> obstacle(SharedLink link) throws IOException;

    /** Returns the capacity that this host has on the kernel datapath. */
    ConntrackCapacity capacity();

    /** Connects to a port of another node and closes the connection again. */
    Port connect(IpAddress address, int port);

    /**
     * Sets up the network and starts the node's services, now and at boot. Idempotent.
     *
     * @return false if this host has no service that runs the file
     */
    boolean start(Path file, NodeConfiguration configuration, PrintStream out) throws IOException;
}
