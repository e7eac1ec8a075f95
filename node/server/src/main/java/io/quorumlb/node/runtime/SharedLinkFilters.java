package io.quorumlb.node.runtime;

import io.quorumlb.linux.InterfaceAddresses;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.SharedInterface;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.state.SharedLinkView;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.setup.SharedLink;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Reads and changes the tc filters of the node's shared links. Thread-safe. */
final class SharedLinkFilters {
    private final List<SharedInterface> devices;
    /** The error of the last change, by interface name. */
    private final Map<String, String> errors = new ConcurrentHashMap<>();

    SharedLinkFilters(List<SharedLink> links) {
        this.devices = links.stream().map(SharedLink::device).toList();
    }

    /** Returns true if the interface is shared with the host. */
    boolean has(String interfaceName) {
        return devices.stream().anyMatch(device -> device.name().equals(interfaceName));
    }

    /** Returns the state of each link, by interface name. */
    SortedMap<String, SharedLinkView> read() throws LinuxException {
        SortedMap<String, SharedLinkView> views = new TreeMap<>();
        for (SharedInterface device : devices) {
            SharedInterface.Redirects found = device.read();
            SortedSet<IpAddress> host = new TreeSet<>(InterfaceAddresses.readAll());
            host.removeIf(address -> !address.routable());
            views.put(
                    device.name(),
                    new SharedLinkView(
                            found.addresses(),
                            found.exact(),
                            found.problem(),
                            errors.getOrDefault(device.name(), ""),
                            host));
        }
        return views;
    }

    /** Changes the filters. The next {@link #read} reports an error. */
    void redirect(NodeEffect.RedirectAddresses desired) {
        for (SharedInterface device : devices) {
            if (device.name().equals(desired.interfaceName())) {
                try {
                    device.redirect(desired.addresses());
                    errors.remove(device.name());
                } catch (LinuxException e) {
                    // The read-back already names a missing interface.
                    errors.put(device.name(), e.noInterface() ? "" : e.getMessage());
                }
            }
        }
    }
}
