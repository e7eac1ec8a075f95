package io.quorumlb.ovs.install;

import io.quorumlb.linux.KernelConntrack;
import io.quorumlb.linux.LinuxException;
import java.util.List;

/** Lists the kernel's conntrack entries in the network namespace of the switch. */
@FunctionalInterface
public interface KernelZones {
    /** See {@link KernelConntrack#read}. */
    List<KernelConntrack.Entry> read(int zone, int entriesMax) throws LinuxException;
}
