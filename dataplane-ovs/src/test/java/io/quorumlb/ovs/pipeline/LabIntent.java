package io.quorumlb.ovs.pipeline;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The intent of a lab node: one listener and one version 1 pool with be1..be4 in two segments. */
public final class LabIntent {
    static final int POOL = 1;
    static final int SLOTS = 1024;
    static final Ipv4Address VIP = Ipv4Address.parse("10.99.0.10");
    static final MacAddress ROUTER = MacAddress.parse("02:00:00:00:aa:01");

    /** OpenFlow ports towards the networks. */
    static final int UPLINK = 1;

    static final int P2 = 3;
    static final int P3 = 5;

    private static final List<MemberKey> KEYS = List.of(
            MemberKey.parse("10.20.0.2:8080"),
            MemberKey.parse("10.30.0.2:8080"),
            MemberKey.parse("10.20.0.3:8080"),
            MemberKey.parse("10.30.0.3:8080"));

    private LabIntent() {}

    /** Returns the intent of the n-th node, 1..3, with the given effective weights of be1..be4. */
    public static SwitchIntent of(int node, int... weights) {
        SortedMap<String, SegmentPort> segments = new TreeMap<>();
        segments.put("p2", segment(node, P2, 20));
        segments.put("p3", segment(node, P3, 30));
        List<ServedMember> members = new ArrayList<>();
        for (int id = 1; id <= KEYS.size(); id++) {
            MemberKey key = KEYS.get(id - 1);
            members.add(new ServedMember(
                    id, key.ipv4().orElseThrow(), key.port(), id % 2 == 1 ? "p2" : "p3", Optional.of(mac(id))));
        }
        SlotTable table = table(weights);
        return TestIntents.intent(
                new Port(UPLINK, UPLINK + 1, ownMac(node, 10), new TreeSet<>(List.of(address(10, 10 + node)))),
                new TreeMap<>(Map.of(IpFamily.IPV4, ROUTER)),
                segments,
                List.of(TestIntents.listener(1, POOL, VIP, Traffic.port(Protocol.TCP, 80))),
                List.of(TestIntents.pool(POOL, 7, table.digest(), table, members)),
                new TreeSet<>(List.of(address(10, 1))));
    }

    /** Returns the first node's intent with further VIPs, each with one listener. All share the pool. */
    public static SwitchIntent withVips(int count, Forwarding mode) {
        SwitchIntent lab = allUp(1);
        List<SwitchIntent.ServedListener> listeners = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            listeners.add(
                    TestIntents.listener(id, POOL, new Ipv4Address(0x0a63_0000 + id), Traffic.port(Protocol.TCP, 80))
                            .with(mode));
        }
        return lab.with(listeners, List.of(lab.pools().getFirst().with(mode)));
    }

    static SwitchIntent allUp(int node) {
        return of(node, 1, 1, 1, 1);
    }

    public static SlotTable table(int... weights) {
        List<TableMember> members = new ArrayList<>();
        for (int id = 1; id <= KEYS.size(); id++) {
            members.add(TableMember.full(id, KEYS.get(id - 1), weights[id - 1]));
        }
        return SlotTable.build(PoolDefinition.of(HashAlgoVersion.V1, POOL, SLOTS, members));
    }

    public static SortedMap<FlowKey, Flow> byKey(List<Flow> flows) {
        SortedMap<FlowKey, Flow> byKey = new TreeMap<>();
        flows.forEach(flow -> {
            Flow other = byKey.put(flow.key(), flow);
            if (other != null) {
                throw new AssertionError("two flows have the same key: " + other + " and " + flow);
            }
        });
        return byKey;
    }

    public static MemberKey key(int member) {
        return KEYS.get(member - 1);
    }

    static MacAddress ownMac(int node, int network) {
        return new MacAddress(0x0200_0000_0000L + network * 256L + node);
    }

    private static MacAddress mac(int member) {
        return new MacAddress(0x0200_0000_be00L + member);
    }

    private static SegmentPort segment(int node, int number, int octet) {
        return new SegmentPort(
                new Port(number, number + 1, ownMac(node, octet), new TreeSet<>(List.of(address(octet, 10 + node)))),
                new TreeSet<>(List.of(address(octet, 250 + node))));
    }

    private static Ipv4Address address(int octet, int host) {
        return Ipv4Address.parse("10.%d.0.%d".formatted(octet, host));
    }
}
