package io.quorumlb.node.limits;

import java.util.Locale;

/** A kernel limit that the node watches. {@link LimitSizes} has the rules for those that it raises. */
public enum KernelLimit {
    CONNTRACK_BUCKETS("net.netfilter.nf_conntrack_buckets", "hash buckets of conntrack"),
    CONNTRACK_ENTRIES("net.netfilter.nf_conntrack_max", "conntrack entries"),
    IPV4_NEIGHBOURS("net.ipv4.neigh.default.gc_thresh3", "entries of the IPv4 neighbour table"),
    IPV4_NEIGHBOURS_KEPT("net.ipv4.neigh.default.gc_thresh2", "IPv4 neighbours that are kept"),
    IPV6_NEIGHBOURS("net.ipv6.neigh.default.gc_thresh3", "entries of the IPv6 neighbour table"),
    IPV6_NEIGHBOURS_KEPT("net.ipv6.neigh.default.gc_thresh2", "IPv6 neighbours that are kept"),
    MULTICAST_MEMORY("net.core.optmem_max", "bytes for the multicast groups of IPv6 VIPs"),
    LOCAL_PORTS("net.ipv4.ip_local_port_range", "local ports for probes"),
    OPEN_FILES("LimitNOFILE", "open files"),
    TC_BUCKET("a fixed limit of tc", "addresses with the same last byte on a shared link");

    private final String setting;
    private final String unit;

    KernelLimit(String setting, String unit) {
        this.setting = setting;
        this.unit = unit;
    }

    /** Returns the name of the sysctl or other setting. */
    public String setting() {
        return setting;
    }

    /** Returns a plural noun for what the limit counts. */
    public String unit() {
        return unit;
    }

    /** Returns the name in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
