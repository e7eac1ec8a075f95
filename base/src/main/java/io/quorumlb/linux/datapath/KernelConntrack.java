package io.quorumlb.linux.datapath;

import io.quorumlb.linux.system.Sysctls;
import java.io.IOException;

/** Reads the size and the abilities of the kernel's conntrack table. */
public final class KernelConntrack {
    private KernelConntrack() {}

    /** Returns the number of entries of all zones in this network namespace. */
    public static long entries() throws IOException {
        return Sysctls.read(ConntrackSysctl.ROOT, "net.netfilter.nf_conntrack_count");
    }

    /** Returns true if NAT evicts the entry of a closed TCP connection when it finds no free port, as Linux does since 6.5. */
    public static boolean evictsClosedEntries() {
        return KernelRelease.isAtLeast(KernelRelease.current(), 6, 5);
    }

    /** Returns the limit on the number of entries; 0 if there is none. */
    public static long entriesMax() throws IOException {
        return Sysctls.read(ConntrackSysctl.ROOT, "net.netfilter.nf_conntrack_max");
    }

    /** Returns the number of buckets of the hash table, which all network namespaces share. */
    public static long buckets() throws IOException {
        return Sysctls.read(ConntrackSysctl.ROOT, "net.netfilter.nf_conntrack_buckets");
    }
}
