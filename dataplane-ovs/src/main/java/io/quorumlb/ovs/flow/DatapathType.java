package io.quorumlb.ovs.flow;

/** The Open vSwitch datapath that forwards packets. */
public enum DatapathType {
    /** The userspace datapath, inside ovs-vswitchd. */
    NETDEV("netdev"),
    /** The kernel datapath: the openvswitch module. */
    SYSTEM("system");

    private final String word;

    DatapathType(String word) {
        this.word = word;
    }

    /** Returns the value of the bridge's {@code datapath_type} column. */
    public String word() {
        return word;
    }
}
