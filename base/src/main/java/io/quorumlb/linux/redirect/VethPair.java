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

/**
 * The veth pair of a {@link SharedInterface}. Both ends are up, have the interface's MTU, and neither addresses nor ARP.
 * The host end has the interface's MAC address: otherwise the kernel would mark the switch's frames for the host as meant
 * for another one.
 *
 * @param shared the host's interface
 */
public record VethPair(String shared, String hostEnd, String switchEnd) {
    /** Returns true if both ends exist and belong together. */
    public boolean exists() throws LinuxException {
        Optional<NetworkDevice> host = NetworkDevice.find(hostEnd);
        Optional<NetworkDevice> port = NetworkDevice.find(switchEnd);
        return host.isPresent()
                && port.isPresent()
                && host.get().peer() == port.get().index();
    }

    /** Describes the difference from the desired state; empty if there is none. */
    public String drift() throws LinuxException {
        if (!exists()) {
            return "veth pair %s and %s is missing".formatted(hostEnd, switchEnd);
        }
        NetworkDevice device = NetworkDevice.read(shared);
        for (String name : List.of(hostEnd, switchEnd)) {
            NetworkDevice end = NetworkDevice.read(name);
            if (!end.up()) {
                return "%s is down".formatted(name);
            }
            if (end.mtu() != device.mtu()) {
                return "%s has MTU %d, but %s has %d".formatted(name, end.mtu(), shared, device.mtu());
            }
            if (name.equals(hostEnd) && !end.mac().equals(device.mac())) {
                return "%s does not have the MAC address of %s".formatted(name, shared);
            }
            if (end.arp() || !InterfaceAddresses.read(name).isEmpty()) {
                return "%s has an address or uses ARP".formatted(name);
            }
        }
        return "";
    }

    /** Creates the pair, or restores its desired state. */
    void repair() throws LinuxException {
        NetworkDevice device = NetworkDevice.read(shared);
        MacAddress mac = device.requireMac();
        if (!exists()) {
            delete();
            NetworkDevice.createVeth(hostEnd, mac, switchEnd);
        }
        for (String name : List.of(hostEnd, switchEnd)) {
            NetworkDevice end = NetworkDevice.read(name);
            disableIpv6(name);
            if (name.equals(hostEnd) && !end.mac().equals(device.mac())) {
                end.setMac(mac);
            }
            end.setUpWithoutArp(device.mtu());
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
    void delete() throws LinuxException {
        for (String name : List.of(hostEnd, switchEnd)) {
            Optional<NetworkDevice> end =
                    NetworkDevice.find(name).filter(found -> found.kind().equals("veth"));
            if (end.isPresent()) {
                end.get().delete();
            }
        }
    }
}
