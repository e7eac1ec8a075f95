package io.quorumlb.ovs.install;

/** The way a userspace datapath receives frames from a network interface. */
public enum PortType {
    /** A packet socket: works everywhere and shares the interface with the kernel. */
    AF_PACKET("system"),
    /** AF_XDP: a much higher packet rate, at the cost of one busy-polling CPU core. */
    AF_XDP("afxdp");

    private final String ovsName;

    PortType(String ovsName) {
        this.ovsName = ovsName;
    }

    /** Returns the value of the interface's {@code type} column. */
    public String ovsName() {
        return ovsName;
    }
}
