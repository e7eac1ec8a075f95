package io.quorumlb.linux.redirect;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.InterfaceAddresses;
import io.quorumlb.linux.network.LinkSettings;
import io.quorumlb.linux.network.NetworkDevice;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.MacAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A veth pair that the host's network stack does not use: both ends are up, and have neither addresses nor ARP. */
public record PlainVeth(String first, String second) {
    /** Returns true if both ends exist and belong together. */
    public boolean exists() throws LinuxException {
        Optional<NetworkDevice> one = NetworkDevice.find(first);
        Optional<NetworkDevice> other = NetworkDevice.find(second);
        return one.isPresent()
                && other.isPresent()
                && one.get().peer() == other.get().index();
    }

    /** Describes the difference from the desired state; empty if there is none. */
    public String drift(int mtu) throws LinuxException {
        if (!exists()) {
            return "veth pair %s and %s is missing".formatted(first, second);
        }
        for (String name : List.of(first, second)) {
            NetworkDevice end = NetworkDevice.read(name);
            if (!end.up()) {
                return "%s is down".formatted(name);
            }
            if (end.mtu() != mtu) {
                return "%s has MTU %d instead of %d".formatted(name, end.mtu(), mtu);
            }
            if (end.arp() || !InterfaceAddresses.read(name).isEmpty()) {
                return "%s has an address or uses ARP".formatted(name);
            }
        }
        return "";
    }

    /**
     * Creates the pair, or restores its desired state.
     *
     * @param mac the MAC address of the first end
     */
    public void repair(MacAddress mac, int mtu) throws LinuxException {
        if (!exists()) {
            delete();
            NetworkDevice.createVeth(first, mac, second);
        }
        for (String name : List.of(first, second)) {
            NetworkDevice end = NetworkDevice.read(name);
            disableIpv6(name);
            if (name.equals(first) && !end.mac().equals(Optional.of(mac))) {
                end.setMac(mac);
            }
            end.setUpWithoutArp(mtu);
            for (InterfacePrefix address : InterfaceAddresses.read(name)) {
                InterfaceAddresses.remove(name, address);
            }
        }
    }

    private static void disableIpv6(String end) throws LinuxException {
        Path setting = Path.of("/proc/sys/net/ipv6/conf", end, "disable_ipv6");
        if (!Files.exists(setting)) {
            return;
        }
        // IPv6 is also silent without an address, which matters once a line of sysctl.d has enabled it again.
        LinkSettings.setGeneratesLinkLocal(end, false);
        try {
            Files.writeString(setting, "1");
        } catch (IOException _) {
            // /proc/sys is read-only in a container and in the controller's unit.
        }
    }

    /** Deletes whichever ends exist, but no interface of another kind that has one of their names. */
    public void delete() throws LinuxException {
        for (String name : List.of(first, second)) {
            Optional<NetworkDevice> end =
                    NetworkDevice.find(name).filter(found -> found.kind().equals("veth"));
            if (end.isPresent()) {
                end.get().delete();
            }
        }
    }
}
