package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.InterfaceAddresses;
import io.quorumlb.linux.network.LinkSettings;
import io.quorumlb.linux.network.Offload;
import io.quorumlb.net.InterfacePrefix;
import java.io.IOException;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The node's internal port in one network. The switch creates it and re-enables TX checksum offload on every start,
 * which gives probes and BGP packets invalid checksums.
 *
 * @param link the network
 */
record InternalPort(NetworkLink link) {
    private String name() {
        return link.interfaceName();
    }

    boolean exists() {
        return HostInterfaces.has(name());
    }

    /** Returns the missing addresses. */
    SortedSet<InterfacePrefix> missing() throws LinuxException {
        SortedSet<InterfacePrefix> missing = new TreeSet<>(link.addresses());
        missing.removeAll(InterfaceAddresses.read(name()));
        return Collections.unmodifiableSortedSet(missing);
    }

    /** Describes the difference from the desired state; empty if there is none. */
    String drift() throws IOException, LinuxException {
        SortedSet<InterfacePrefix> missing = missing();
        if (!missing.isEmpty()) {
            return "lacked " + missing;
        }
        if (!LinkSettings.isUp(name())) {
            return "was down";
        }
        return Offload.TX_CHECKSUMS.on(name()) ? "had TX checksum offload on" : "";
    }

    /** Restores the desired state. */
    void repair() throws LinuxException {
        Offload.TX_CHECKSUMS.set(name(), false);
        LinkSettings.setUp(name(), true);
        for (InterfacePrefix address : missing()) {
            InterfaceAddresses.add(name(), address);
        }
    }
}
