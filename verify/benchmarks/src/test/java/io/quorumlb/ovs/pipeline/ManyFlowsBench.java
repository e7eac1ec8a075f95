package io.quorumlb.ovs.pipeline;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.filter.SourceFilterFlowsTest;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SourceFilters;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Measures the cost of pools with 20 members and 256 slots each, on a private Open vSwitch. */
public final class ManyFlowsBench {

    private static final int MEMBERS = 20;
    private static final int ROUNDS = 60;
    private static final MacAddress MAC = MacAddress.parse("02:00:00:00:aa:01");

    private ManyFlowsBench() {}

    private record Size(int pools, int prefixes) {}

    /** Prints the table. */
    public static void main(String[] arguments) throws IOException, DatapathException {
        for (Size size : List.of(new Size(12, 0), new Size(12, 10_000), new Size(500, 0))) {
            Path directory = Files.createTempDirectory("ovs-bench");
            var bridge = new OvsBridge(directory, PrivateSwitch.BRIDGE, Duration.ofMinutes(1), Duration.ofMinutes(1));
            try (var ovs = new PrivateSwitch(directory);
                    var datapath = new OvsDatapath(
                            bridge,
                            new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                            SwitchWatcher.none(),
                            Optional::empty)) {
                run(
                        datapath,
                        Long.parseLong(Files.readString(ovs.directory().resolve("ovs-vswitchd.pid"))
                                .strip()),
                        size);
            }
        }
    }

    private static void run(OvsDatapath datapath, long switchPid, Size size) throws DatapathException {
        int pools = size.pools();
        SourceFilters filters = denying(size.prefixes());
        List<SwitchIntent> intents = List.of(
                intent(pools, 100).withFilters(filters), intent(pools, 0).withFilters(filters));
        FlowSet empty = datapath.readBack().own();
        System.out.printf(
                "%n%-36s %10s %10s %10s%n",
                "%d pools, %d prefixes, mean ms".formatted(pools, size.prefixes()), "elapsed", "CPU, ours", "CPU, OVS");
        measure("install all and read back", switchPid, 1, _ -> {
            datapath.install(FlowDelta.between(empty, Pipeline.flowSet(intents.getFirst())));
            var _ = datapath.readBack();
        });
        FlowSet held = datapath.readBack().own();
        measure(
                "compute and compare " + held.size() + " flows",
                switchPid,
                5,
                _ -> FlowDelta.between(held, Pipeline.flowSet(intents.getFirst())));
        measure("idle audit", switchPid, ROUNDS, _ -> datapath.readBack());
        var one = new TreeSet<>(List.of(pools / 2));
        measure("change one pool and read back", switchPid, ROUNDS, round -> {
            datapath.install(FlowDelta.between(
                    Pipeline.flowSet(intents.get(round % 2), one), Pipeline.flowSet(intents.get(1 - round % 2), one)));
            var _ = datapath.readBack(one);
        });
        if (size.prefixes() > 0) {
            List<FlowSet> versions =
                    List.of(held, Pipeline.flowSet(intents.getFirst().withFilters(denying(size.prefixes() - 1))));
            measure("change one prefix and read back", switchPid, 10, round -> {
                datapath.install(FlowDelta.between(versions.get(round % 2), versions.get(1 - round % 2)));
                var _ = datapath.readBack();
            });
        }
    }

    private static SourceFilters denying(int prefixes) {
        return prefixes == 0
                ? SourceFilters.NONE
                : new SourceFilters(
                        new TreeMap<>(Map.of(1, new SourceFilters.Filter(Optional.empty(), Optional.of(1)))),
                        new TreeMap<>(Map.of(1, SourceFilterFlowsTest.many(prefixes))));
    }

    private interface Work {
        void run(int round) throws DatapathException;
    }

    private static void measure(String name, long switchPid, int rounds, Work work) throws DatapathException {
        long theirs = cpuNanos(switchPid);
        long ours = cpuNanos(ProcessHandle.current().pid());
        long start = System.nanoTime();
        for (int round = 0; round < rounds; round++) {
            work.run(round);
        }
        double scale = 1e6 * rounds;
        System.out.printf(
                "%-36s %10.1f %10.1f %10.1f%n",
                name,
                (System.nanoTime() - start) / scale,
                (cpuNanos(ProcessHandle.current().pid()) - ours) / scale,
                (cpuNanos(switchPid) - theirs) / scale);
    }

    private static long cpuNanos(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow()
                .toNanos();
    }

    /** Returns the desired switch state. The first member of each pool has the given weight, the others 100. */
    private static SwitchIntent intent(int count, int first) {
        List<ServedPool> pools = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            List<TableMember> table = new ArrayList<>();
            List<ServedMember> members = new ArrayList<>();
            for (int i = 0; i < MEMBERS; i++) {
                int member = id * MEMBERS + i;
                MemberKey key = MemberKey.parse("10.20.0.%d:%d".formatted(2 + i % 2, 10_000 + member / 2));
                table.add(TableMember.full(member, key, i == 0 ? first : 100));
                members.add(new ServedMember(member, key.ipv4().orElseThrow(), key.port(), "p2", Optional.of(MAC)));
            }
            SlotTable slots = SlotTable.build(PoolDefinition.of(HashAlgoVersion.V2, id, 256, table));
            pools.add(TestIntents.pool(id, 1, slots.digest(), slots, members));
        }
        return TestIntents.intent(
                port(1, "10.10.0.11"),
                new TreeMap<>(Map.of(IpFamily.IPV4, MAC)),
                new TreeMap<>(Map.of("p2", new SegmentPort(port(3, "10.20.0.11"), new TreeSet<>()))),
                List.of(),
                pools,
                new TreeSet<>(List.of(address("10.10.0.1"))));
    }

    private static Port port(int number, String own) {
        return new Port(number, number + 1, MAC, new TreeSet<>(List.of(address(own))));
    }

    private static IpAddress address(String text) {
        return Ipv4Address.parse(text);
    }
}
