package io.quorumlb.ovs.install;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.nftables.ListenerRule;
import io.quorumlb.linux.nftables.TimestampRemoval;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.openflow.FlowFilter;
import io.quorumlb.ovs.openflow.OpenFlowConnection;
import io.quorumlb.ovs.openflow.OpenFlowException;
import io.quorumlb.ovs.ovsdb.ZonePolicyEditor;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.sourcenat.PortReuse;
import io.quorumlb.ovs.pipeline.sourcenat.PortReuseFlows;
import io.quorumlb.ovs.pipeline.sourcenat.ShortZoneFlows;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A bridge as the controller of source ports uses it. The calls block, and are for one thread. */
public final class SourcePortSwitch {
    private static final long KIND_MASK = Cookie.OWNER_MASK | 0xffL << 40;

    private final OvsBridge bridge;
    private final OvsClientTable.Changes changes;
    private final OvsClientTable.Dumps dumps;
    private final LongSupplier session;
    private volatile Map<Integer, String> interfaces = Map.of();

    /** The OpenFlow session in which the short zones last got their timeout policy. */
    private OptionalLong policySession = OptionalLong.empty();

    SourcePortSwitch(
            OvsBridge bridge, OvsClientTable.Changes changes, OvsClientTable.Dumps dumps, LongSupplier session) {
        this.bridge = bridge;
        this.changes = changes;
        this.dumps = dumps;
        this.session = session;
    }

    void onFlowDump(SwitchSnapshot snapshot) {
        Map<Integer, String> names = new HashMap<>();
        snapshot.ports().forEach((name, port) -> names.put(port.number(), name));
        interfaces = names;
    }

    /** Returns a number that changes whenever the switch may have restarted. */
    public long session() {
        return session.getAsLong();
    }

    /** Returns the first packets of all source NAT connections so far, from a few flows. */
    public long countOpened() throws DatapathException {
        return dump(PipelineTable.UNKNOWN_CONNECTION, Cookie.Kind.SOURCE_NAT).stream()
                .filter(installed ->
                        PortReuseFlows.countsOpenings(installed.flow().key()))
                .mapToLong(InstalledFlow::packets)
                .sum();
    }

    /** Returns the first packets so far by member and listener, from one flow for each. */
    public Map<OpenConnections.Key, Long> countOpenedByMember() throws DatapathException {
        Map<OpenConnections.Key, Long> counts = new HashMap<>();
        for (InstalledFlow installed : dump(PipelineTable.MEMBER, Cookie.Kind.MEMBER)) {
            Flow flow = installed.flow();
            flow.key()
                    .match()
                    .term(Field.REG3)
                    .map(listener -> new OpenConnections.Key(Cookie.object(flow.cookie()), (int) listener.value()))
                    .ifPresent(key -> counts.merge(key, installed.packets(), Long::sum));
        }
        return counts;
    }

    /** Returns the settings that the switch has, by listener. */
    public SortedMap<Integer, PortReuse> read() throws DatapathException {
        return PortReuseFlows.read(dump(PipelineTable.PORT_REUSE, Cookie.Kind.PORT_REUSE));
    }

    private List<InstalledFlow> dump(PipelineTable table, Cookie.Kind kind) throws DatapathException {
        return ShieldedCall.run(() -> dumps.flows(new FlowFilter(table.id(), Cookie.of(kind, 0, 0), KIND_MASK)));
    }

    /** Gives the kernel datapath exactly these settings, and writes only what differs. */
    public void write(SwitchIntent intent, SortedMap<Integer, PortReuse> desired) throws DatapathException {
        SortedMap<Integer, PortReuse> found = read();
        if (desired.containsValue(PortReuse.SHORT_TIMEOUT)) {
            setShortTimeout(intent.zones());
        } else {
            policySession = OptionalLong.empty();
        }
        if (!found.equals(desired)) {
            var _ = ShieldedCall.run(() -> {
                changes.execute(open -> replace(open, found, desired));
                return desired;
            });
        }
        removeTimestamps(intent, desired);
    }

    /** The flow of the replies has the lowest number, so it precedes those of the requests. */
    private static void replace(
            OpenFlowConnection open, SortedMap<Integer, PortReuse> found, SortedMap<Integer, PortReuse> desired)
            throws OpenFlowException {
        open.add(desired.entrySet().stream()
                .filter(entry -> entry.getValue() != found.get(entry.getKey()))
                .map(entry -> PortReuseFlows.flow(entry.getKey(), entry.getValue()))
                .toList());
        for (var entry : found.entrySet()) {
            if (!desired.containsKey(entry.getKey())) {
                open.delete(
                        PipelineTable.PORT_REUSE.id(),
                        PortReuseFlows.flow(entry.getKey(), entry.getValue()).cookie());
            }
        }
    }

    private void setShortTimeout(ConntrackZones zones) throws DatapathException {
        OptionalLong current = OptionalLong.of(session());
        SortedMap<String, Integer> policy = new TreeMap<>();
        for (String state : List.of("udp_first", "udp_single", "udp_multiple")) {
            policy.put(state, Math.toIntExact(ShortZoneFlows.TIMEOUT.toSeconds()));
        }
        List<Integer> pair = List.of(zones.shortClientSide(), zones.shortMemberSide());
        try (var database = ZonePolicyEditor.open(
                bridge.runDirectory().resolve("db.sock"), DatapathType.SYSTEM, bridge.timeout())) {
            SortedMap<Integer, ZonePolicyEditor.Policy> found = database.read();
            if (policySession.equals(current)
                    && pair.stream().map(found::get).allMatch(new ZonePolicyEditor.Policy(policy, true)::equals)) {
                return;
            }
            // From 3.3, the switch ignores the first policy that it reads for a zone, also after a restart.
            database.set(pair, new TreeMap<>(Map.of("udp_first", 1)));
            database.set(pair, policy);
        } catch (IOException failed) {
            throw failure("set the timeout policy of conntrack zones " + pair, failed);
        }
        policySession = current;
    }

    private void removeTimestamps(SwitchIntent intent, SortedMap<Integer, PortReuse> desired) throws DatapathException {
        Predicate<ServedListener> selected =
                listener -> desired.get(listener.id()) == PortReuse.RETRY_WITHOUT_TIMESTAMP;
        Set<IpAddress> vips = intent.listeners().stream()
                .filter(selected)
                .map(ServedListener::vip)
                .collect(Collectors.toSet());
        List<ListenerRule> rules = intent.listeners().stream()
                .filter(listener -> vips.contains(listener.vip()) && !listener.matchesUdp())
                .map(listener -> new ListenerRule(listener.vip(), listener.traffic(), selected.test(listener)))
                .toList();
        SortedSet<String> ports = PortReuseFlows.requestPorts(intent).stream()
                .flatMap(port -> Stream.ofNullable(interfaces.get(port.number())))
                .collect(Collectors.toCollection(TreeSet::new));
        try {
            new TimestampRemoval(ports, rules).ensureLoaded();
        } catch (LinuxException failed) {
            throw failure("change the nftables table for TCP timestamps", failed);
        }
    }

    private static DatapathException failure(String verb, Exception cause) {
        return new DatapathException(
                DatapathException.Outcome.UNKNOWN, "cannot %s: %s".formatted(verb, cause.getMessage()), cause);
    }
}
