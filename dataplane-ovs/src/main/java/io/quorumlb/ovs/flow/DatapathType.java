package io.quorumlb.ovs.flow;

/** The Open vSwitch datapath that forwards packets. */
public enum DatapathType {
    /** The userspace datapath, inside ovs-vswitchd. */
    NETDEV("netdev"),
    /** The kernel datapath: the openvswitch module. */
    SYSTEM("system");

    private final String ovsName;

    DatapathType(String ovsName) {
        this.ovsName = ovsName;
    }

    /** Returns the value of the bridge's {@code datapath_type} column. */
    public String ovsName() {
        return ovsName;
    }
}
