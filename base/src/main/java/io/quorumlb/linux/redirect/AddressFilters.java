package io.quorumlb.linux.redirect;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.redirect.SharedInterface.Redirects;
import io.quorumlb.linux.redirect.TrafficControl.Installed;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The filters of a shared interface as read from the kernel, with the handles of each address's. The kernel can list only
 * all filters of a chain, so the handles are what allows changing one address at a constant cost. Not thread-safe.
 */
public final class AddressFilters {
    private final Map<IpAddress, List<Installed>> byAddress = new HashMap<>();
    private final SortedSet<MacAddress> senders;
    private Redirects redirects;

    AddressFilters(Redirects redirects, List<Installed> installed, SortedSet<MacAddress> senders) {
        this.senders = senders;
        this.redirects = redirects;
        installed.forEach(
                found -> RedirectRules.address(found.filter()).ifPresent(address -> remember(address, found)));
    }

    private void remember(IpAddress address, Installed found) {
        byAddress.computeIfAbsent(address, _ -> new ArrayList<>()).add(found);
    }

    /** Returns the senders of {@link SharedInterface#deliverFrom}. */
    public SortedSet<MacAddress> senders() {
        return senders;
    }

    public Redirects redirects() {
        return redirects;
    }

    /**
     * Deletes and adds the filters of the addresses that differ, and reads each of them back. Returns false if the kernel
     * differs from this object, which is then useless, as it is after an exception.
     */
    boolean change(TrafficControl control, RedirectRules rules, SortedSet<IpAddress> addresses) throws LinuxException {
        for (IpAddress address : redirects.addresses()) {
            if (!addresses.contains(address)) {
                for (Installed found : byAddress.getOrDefault(address, List.of())) {
                    if (!control.deleteVerified(found)) {
                        return false;
                    }
                }
                byAddress.remove(address);
            }
        }
        for (IpAddress address : addresses) {
            for (U32Filter filter : byAddress.containsKey(address) ? List.<U32Filter>of() : rules.of(address)) {
                Optional<Installed> added = control.addVerified(filter);
                if (added.isEmpty()) {
                    return false;
                }
                remember(address, added.get());
            }
        }
        redirects = new Redirects(addresses, true, "");
        return true;
    }
}
