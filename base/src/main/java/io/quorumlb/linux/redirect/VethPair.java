package io.quorumlb.linux.redirect;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.NetworkDevice;

/**
 * The veth pair of a {@link SharedInterface}. Both ends are up, have the interface's MTU, and neither addresses nor ARP.
 * The host end has the interface's MAC address: otherwise the kernel would mark the switch's frames for the host as meant
 * for another one.
 *
 * @param shared the host's interface
 */
public record VethPair(String shared, String hostEnd, String switchEnd) {
    private PlainVeth ends() {
        return new PlainVeth(hostEnd, switchEnd);
    }

    /** Returns true if both ends exist and belong together. */
    public boolean exists() throws LinuxException {
        return ends().exists();
    }

    /** Describes the difference from the desired state; empty if there is none. */
    public String drift() throws LinuxException {
        if (!exists()) {
            return "veth pair %s and %s is missing".formatted(hostEnd, switchEnd);
        }
        NetworkDevice device = NetworkDevice.read(shared);
        String drift = ends().drift(device.mtu());
        return drift.isEmpty() && !NetworkDevice.read(hostEnd).mac().equals(device.mac())
                ? "%s does not have the MAC address of %s".formatted(hostEnd, shared)
                : drift;
    }

    /** Creates the pair, or restores its desired state. */
    void repair() throws LinuxException {
        NetworkDevice device = NetworkDevice.read(shared);
        ends().repair(device.requireMac(), device.mtu());
    }

    /** Deletes whichever ends exist, but no interface of another kind that has one of their names. */
    void delete() throws LinuxException {
        ends().delete();
    }
}
