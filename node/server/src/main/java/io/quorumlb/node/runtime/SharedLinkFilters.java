package io.quorumlb.node.runtime;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.InterfaceAddresses;
import io.quorumlb.linux.redirect.SharedInterface;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.state.SharedLinkView;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.setup.SharedLink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Reads and changes the tc filters of the node's shared links. Thread-safe. */
final class SharedLinkFilters {
    private final List<SharedInterface> devices;
    private final Consumer<LinuxException> onError;
    /** The error of the last change, by interface name. */
    private final Map<String, String> errors = new HashMap<>();

    /**
     * Creates the filters.
     *
     * @param onError receives the error of each change that fails
     */
    SharedLinkFilters(List<SharedLink> links, Consumer<LinuxException> onError) {
        this.onError = onError;
        this.devices = links.stream().map(SharedLink::device).toList();
    }

    /** Returns true if the interface is shared with the host. */
    boolean has(String interfaceName) {
        return devices.stream().anyMatch(device -> device.name().equals(interfaceName));
    }

    /** Returns the state of each link, by interface name. */
    synchronized SortedMap<String, SharedLinkView> read() throws LinuxException {
        SortedMap<String, SharedLinkView> views = new TreeMap<>();
        for (SharedInterface device : devices) {
            SharedInterface.Redirects found = device.read();
            views.put(
                    device.name(),
                    new SharedLinkView(
                            found.addresses(),
                            found.exact(),
                            found.problem(),
                            errors.getOrDefault(device.name(), ""),
                            hostAddresses()));
        }
        return views;
    }

    /** Returns earlier views with the host's current addresses, without reading the filters again. */
    static SortedMap<String, SharedLinkView> withHostAddresses(SortedMap<String, SharedLinkView> earlier)
            throws LinuxException {
        SortedSet<IpAddress> host = hostAddresses();
        SortedMap<String, SharedLinkView> views = new TreeMap<>(earlier);
        views.replaceAll(
                (_, link) -> new SharedLinkView(link.redirected(), link.exact(), link.problem(), link.error(), host));
        return views;
    }

    private static SortedSet<IpAddress> hostAddresses() throws LinuxException {
        SortedSet<IpAddress> host = new TreeSet<>(InterfaceAddresses.readAll());
        host.removeIf(address -> !address.routable());
        return host;
    }

    /** Changes the filters. The next {@link #read} reports an error. */
    synchronized void redirect(NodeEffect.RedirectAddresses desired) {
        for (SharedInterface device : devices) {
            if (device.name().equals(desired.interfaceName())) {
                try {
                    device.redirect(desired.addresses());
                    errors.remove(device.name());
                } catch (LinuxException e) {
                    // The read-back already names a missing interface.
                    errors.put(device.name(), e.noInterface() ? "" : e.getMessage());
                    onError.accept(e);
                }
            }
        }
    }
}
