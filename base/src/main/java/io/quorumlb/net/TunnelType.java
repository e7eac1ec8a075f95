package io.quorumlb.net;

import java.util.Locale;
import java.util.stream.Stream;

/** The encapsulation of a tunnel. The outer header is always IPv4. */
public enum TunnelType {
    /** Ethernet in UDP (RFC 7348). */
    VXLAN(50, "vxlan_sys_" + Tunnel.VXLAN_PORT),
    /** IP in GRE with a key (RFC 2890). */
    GRE(28, "gre_sys");

    private final int overhead;
    private final String kernelDevice;

    TunnelType(int overhead, String kernelDevice) {
        this.overhead = overhead;
        this.kernelDevice = kernelDevice;
    }

    /** Returns the number of bytes by which the outer IP packet is longer than the inner one. */
    public int overhead() {
        return overhead;
    }

    /** Returns the name that Linux, Open vSwitch and messages use. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the name of the switch's port for all tunnels of this type. */
    public String port() {
        return "lb-" + label();
    }

    /** Returns the interface on which the kernel datapath receives the packets of a switch port. */
    public static String interfaceOf(String port) {
        return Stream.of(values())
                .filter(type -> type.port().equals(port))
                .map(type -> type.kernelDevice)
                .findFirst()
                .orElse(port);
    }
}
