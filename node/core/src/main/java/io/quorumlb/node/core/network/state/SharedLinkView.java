package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpAddress;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The tc filters of a shared link, as read back from the kernel.
 *
 * @param redirected the addresses whose frames reach the switch; none while there is a problem
 * @param exact false if something is left to repair, apart from the set of addresses
 * @param problem the reason why the filters do not connect the interface with the switch; empty if they do
 * @param error the error of the last attempt to change the filters; empty if it succeeded
 * @param hostAddresses the routable addresses of all of the host's interfaces, without the local VIPs
 * @param local the host's state as a member of direct pools
 * @param localProblem the reason why that state needs a repair or could not be changed; empty if there is none
 */
public record SharedLinkView(
        SortedSet<IpAddress> redirected,
        boolean exact,
        String problem,
        String error,
        SortedSet<IpAddress> hostAddresses,
        LocalDelivery local,
        String localProblem) {
    /** Creates the view of a host that is no member of a direct pool. */
    public SharedLinkView(
            SortedSet<IpAddress> redirected,
            boolean exact,
            String problem,
            String error,
            SortedSet<IpAddress> hostAddresses) {
        this(redirected, exact, problem, error, hostAddresses, LocalDelivery.NONE, "");
    }

    public SharedLinkView {
        redirected = Collections.unmodifiableSortedSet(new TreeSet<>(redirected));
        hostAddresses = Collections.unmodifiableSortedSet(new TreeSet<>(hostAddresses));
    }
}
