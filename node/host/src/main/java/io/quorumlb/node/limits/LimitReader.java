package io.quorumlb.node.limits;

import io.quorumlb.linux.neighbour.NeighbourUsage;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.DatapathType;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads every {@link KernelLimit} with its usage and its desired value. Changes nothing.
 *
 * @param neighbourTables returns the usage of a neighbour table; empty if it is unknown
 */
record LimitReader(
        ProcFiles proc, Function<IpFamily, Optional<NeighbourUsage>> neighbourTables, DatapathType datapath) {
    /** The prober's own bounds: connections in flight, closing, and in TIME_WAIT. */
    private static final long PROBE_PORTS_MAX = 12_000;

    /** A u32 filter's handle has twelve bits for its number within the bucket. */
    private static final long TC_BUCKET_FILTERS = 0xfff;

    /**
     * Returns the limits that exist on this host, in the order in which to raise them.
     *
     * @param groupBytes the memory that multicast groups are known to take, whatever the demand
     */
    List<LimitStatus> read(LimitDemand demand, long groupBytes) {
        long multicast = Math.max(demand.groups() * LimitSizes.GROUP_BYTES, groupBytes);
        return Stream.of(
                        conntrack(),
                        neighbours(
                                IpFamily.IPV4, KernelLimit.IPV4_NEIGHBOURS, KernelLimit.IPV4_NEIGHBOURS_KEPT, demand),
                        neighbours(
                                IpFamily.IPV6, KernelLimit.IPV6_NEIGHBOURS, KernelLimit.IPV6_NEIGHBOURS_KEPT, demand),
                        sysctl(
                                KernelLimit.MULTICAST_MEMORY,
                                OptionalLong.of(multicast),
                                LimitSizes.multicastBytes(multicast)),
                        status(
                                KernelLimit.LOCAL_PORTS,
                                proc.localPorts(),
                                OptionalLong.of(Math.min(proc.tcpSockets(), PROBE_PORTS_MAX)),
                                0),
                        status(KernelLimit.OPEN_FILES, proc.openFilesMax(), proc.openFiles(), 0),
                        status(
                                KernelLimit.TC_BUCKET,
                                OptionalLong.of(TC_BUCKET_FILTERS),
                                OptionalLong.of(demand.fullestBucket()),
                                0))
                .flatMap(Function.identity())
                .toList();
    }

    /**
     * The kernel datapath gets its whole table at once, and the connection table reports the usage. Beside the userspace
     * datapath only a host firewall uses the table, for example for the probes, so the limit follows the usage.
     */
    private Stream<LimitStatus> conntrack() {
        long memory = proc.memoryBytes();
        long entries = LimitSizes.conntrackEntries(memory);
        OptionalLong used = OptionalLong.empty();
        long limit = 0;
        if (datapath == DatapathType.SYSTEM) {
            limit = proc.sysctl(KernelLimit.CONNTRACK_ENTRIES.setting()).orElse(0);
        } else {
            used = proc.sysctl("net.netfilter.nf_conntrack_count");
            entries = Math.min(entries, LimitSizes.withHeadroom(used.orElse(0)));
        }
        return Stream.concat(
                sysctl(
                        KernelLimit.CONNTRACK_BUCKETS,
                        OptionalLong.empty(),
                        LimitSizes.conntrackBuckets(memory, entries, limit)),
                sysctl(KernelLimit.CONNTRACK_ENTRIES, used, entries));
    }

    private Stream<LimitStatus> neighbours(IpFamily family, KernelLimit hard, KernelLimit soft, LimitDemand demand) {
        return neighbourTables.apply(family).stream().flatMap(table -> {
            long configured = demand.neighbours(family);
            long kept = LimitSizes.neighboursKept(configured, table.entries());
            return Stream.concat(
                    status(
                            hard,
                            OptionalLong.of(table.hardLimit()),
                            OptionalLong.of(Math.max(configured, table.entries())),
                            2 * kept),
                    status(soft, OptionalLong.of(table.softLimit()), OptionalLong.empty(), kept));
        });
    }

    private Stream<LimitStatus> sysctl(KernelLimit limit, OptionalLong used, long desired) {
        return status(limit, proc.sysctl(limit.setting()), used, desired);
    }

    /** A value of 0 means no limit. */
    private static Stream<LimitStatus> status(KernelLimit limit, OptionalLong value, OptionalLong used, long desired) {
        return value.stream().filter(it -> it > 0).mapToObj(it -> new LimitStatus(limit, it, used, desired));
    }
}
