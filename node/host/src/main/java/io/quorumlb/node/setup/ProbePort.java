package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.LinkSettings;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The internal port of the {@link ProbeNetwork}. Its frames never leave the host untranslated, so all nodes use the same
 * addresses. The userspace datapath re-creates the interface on every start.
 */
final class ProbePort {
    static final String NAME = ProbeNetwork.INTERFACE;

    private static final MacAddress MAC = MacAddress.parse("02:51:55:00:00:01");

    private ProbePort() {}

    /** Returns the setup tasks. The port's undo record makes {@code --undo} remove it, with its addresses. */
    static List<SetupTask> tasks(SwitchTasks inSwitch) {
        return List.of(
                inSwitch.internalPort(NAME, MAC),
                new SetupTask(
                        NAME + " is ready for the health checks of direct pools",
                        () -> exists() && drift().isEmpty(),
                        ProbePort::repair));
    }

    static boolean exists() {
        return HostInterfaces.has(NAME);
    }

    /** Describes the difference from the desired state; empty if there is none. */
    static String drift() throws IOException, LinuxException {
        String drift = port().drift();
        return drift.isEmpty() && LinkSettings.usesArp(NAME) ? "used ARP" : drift;
    }

    /** Restores the desired state. */
    static void repair() throws IOException, LinuxException {
        LinkSettings.disableArp(NAME);
        if (LinkSettings.generatesLinkLocal(NAME)) {
            // Without a link-local address the kernel sends no router solicitations, which would count as drops.
            LinkSettings.setGeneratesLinkLocal(NAME, false);
        }
        port().repair();
    }

    private static InternalPort port() throws IOException {
        SortedSet<InterfacePrefix> addresses = new TreeSet<>(List.of(ProbeNetwork.host(IpFamily.IPV4)));
        if (LinkSettings.supportsIpv6(NAME)) {
            addresses.add(ProbeNetwork.host(IpFamily.IPV6));
        }
        return new InternalPort(new NetworkLink(NAME, NAME, NAME, addresses, MAC));
    }
}
