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
    /** With more addresses, most reads only check that no filter was added or deleted. */
    private static final int FEW_ADDRESSES = 50;

    private static final int REUSES_MAX = 9;

    private record LastRead(SharedInterface.Redirects found, List<Object> summary, int reuses) {}

    private final List<SharedInterface> devices;
    private final Consumer<LinuxException> onError;
    private final Map<String, LastRead> lastReads = new HashMap<>();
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
            SharedInterface.Redirects found = read(device);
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

    private SharedInterface.Redirects read(SharedInterface device) throws LinuxException {
        LastRead last = lastReads.remove(device.name());
        List<Object> summary =
                last != null && last.found().addresses().size() > FEW_ADDRESSES ? device.summary() : List.of();
        LastRead next = last != null
                        && !summary.isEmpty()
                        && summary.equals(last.summary())
                        && last.found().exact()
                        && last.reuses() < REUSES_MAX
                ? new LastRead(last.found(), summary, last.reuses() + 1)
                : new LastRead(device.read(), summary, 0);
        lastReads.put(device.name(), next);
        return next.found();
    }

    /** Changes the filters. The next {@link #read} reports an error. */
    synchronized void redirect(NodeEffect.RedirectAddresses desired) {
        for (SharedInterface device : devices) {
            if (device.name().equals(desired.interfaceName())) {
                lastReads.computeIfPresent(device.name(), (_, last) -> new LastRead(last.found(), List.of(), 0));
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
