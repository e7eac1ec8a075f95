package io.quorumlb.node.setup;

import io.quorumlb.linux.InterfaceAddresses;
import io.quorumlb.linux.LinkSettings;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Offload;
import io.quorumlb.net.InterfacePrefix;
import java.io.IOException;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The node's own interface in one network. The switch makes it, and turns the offload of its checksums on again whenever it
 * starts: then neither probes nor BGP get a valid packet out.
 *
 * @param link the network
 */
record OwnInterface(NetworkLink link) {
    private String name() {
        return link.interfaceName();
    }

    boolean exists() {
        return Machine.has(name());
    }

    /** Returns the addresses that it lacks. */
    SortedSet<InterfacePrefix> missing() throws LinuxException {
        SortedSet<InterfacePrefix> missing = new TreeSet<>(link.addresses());
        missing.removeAll(InterfaceAddresses.read(name()));
        return Collections.unmodifiableSortedSet(missing);
    }

    /** Returns what is not as it must be, in words; empty if all is. */
    String trouble() throws IOException, LinuxException {
        SortedSet<InterfacePrefix> missing = missing();
        if (!missing.isEmpty()) {
            return "lacked " + missing;
        }
        if (!LinkSettings.up(name())) {
            return "was switched off";
        }
        return Offload.TX_CHECKSUMS.on(name()) ? "sent wrong checksums" : "";
    }

    /** Makes it as it must be. */
    void correct() throws LinuxException {
        Offload.TX_CHECKSUMS.set(name(), false);
        LinkSettings.setUp(name(), true);
        for (InterfacePrefix address : missing()) {
            InterfaceAddresses.add(name(), address);
        }
    }
}
