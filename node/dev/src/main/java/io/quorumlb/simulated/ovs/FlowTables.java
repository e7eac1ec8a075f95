package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.InstalledMeter;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.PoolFlows;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.DatapathException.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The flows, groups and meters of a simulated switch, with OpenFlow semantics. */
final class FlowTables implements Classifier.Observer {
    static final int PACKET_BYTES = 60;

    private static final class FlowEntry {
        private final Flow flow;
        private long packets;
        private long bytes;

        private FlowEntry(Flow flow, Optional<FlowEntry> before) {
            this.flow = flow;
            packets = before.map(entry -> entry.packets).orElse(0L);
            bytes = before.map(entry -> entry.bytes).orElse(0L);
        }

        private InstalledFlow installed() {
            return new InstalledFlow(flow, packets, bytes);
        }
    }

    private final CookieOwner owner;
    private final NavigableMap<FlowKey, FlowEntry> flows = new TreeMap<>();

    /** The same entries: ours by the pool in their cookie, and the foreign ones. Only {@link #set} changes them. */
    private final SortedMap<Integer, SortedMap<FlowKey, FlowEntry>> ownByPool = new TreeMap<>();

    private final SortedMap<FlowKey, FlowEntry> foreign = new TreeMap<>();

    /** The number of learn actions that create flows with each cookie. */
    private final SortedMap<Long, Integer> learners = new TreeMap<>();

    /** Our flows at the last dump. As in a real datapath, the next one shares the pools that are not outdated. */
    private FlowSet dumped = FlowSet.EMPTY;

    private final SortedSet<Integer> outdated = new TreeSet<>();
    private final SortedMap<Integer, Group> groups = new TreeMap<>();
    private final SortedMap<Integer, InstalledMeter> meters = new TreeMap<>();
    private final Map<Integer, Integer> limits = new TreeMap<>();

    final LearnedFlows clients;

    FlowTables(CookieOwner owner, LongSupplier nanos) {
        this.clients = new LearnedFlows(nanos);
        this.owner = owner;
    }

    List<Flow> flows() {
        return flows.values().stream().map(entry -> entry.flow).toList();
    }

    SortedMap<Integer, Group> groups() {
        return Collections.unmodifiableSortedMap(groups);
    }

    SwitchSnapshot snapshot(Map<String, SwitchPort> ports) {
        List<InstalledFlow> changed = outdated.stream()
                .flatMap(pool -> ownByPool.getOrDefault(pool, Collections.emptySortedMap()).values().stream())
                .map(FlowEntry::installed)
                .toList();
        dumped = dumped.with(outdated, FlowSet.of(changed));
        outdated.clear();
        List<InstalledFlow> others =
                foreign.values().stream().map(FlowEntry::installed).toList();
        return new SwitchSnapshot(dumped, others, new TreeMap<>(ports), groups, meters, new TreeMap<>());
    }

    /** Replaces or removes the entry of a key, and returns the previous one. */
    private Optional<FlowEntry> set(FlowKey key, Optional<FlowEntry> entry) {
        Optional<FlowEntry> before =
                Optional.ofNullable(entry.isPresent() ? flows.put(key, entry.get()) : flows.remove(key));
        before.ifPresent(old -> {
            partOf(old).remove(key);
            learnActions(old)
                    .forEach(learn ->
                            learners.computeIfPresent(learn.cookie(), (_, count) -> count > 1 ? count - 1 : null));
            markOutdated(old);
        });
        entry.ifPresent(next -> {
            partOf(next).put(key, next);
            learnActions(next).forEach(learn -> learners.merge(learn.cookie(), 1, Integer::sum));
            markOutdated(next);
        });
        return before;
    }

    private SortedMap<FlowKey, FlowEntry> partOf(FlowEntry entry) {
        long cookie = entry.flow.cookie();
        return owner.owns(cookie) ? ownByPool.computeIfAbsent(PoolFlows.poolOf(cookie), _ -> new TreeMap<>()) : foreign;
    }

    private void markOutdated(FlowEntry entry) {
        outdated.add(PoolFlows.poolOf(entry.flow.cookie()));
    }

    /** Adds a flow with the counters of the entry that it replaces, and returns that entry. */
    private Optional<FlowEntry> add(Flow flow) {
        return set(flow.key(), Optional.of(new FlowEntry(flow, Optional.ofNullable(flows.get(flow.key())))));
    }

    private void removeIf(Predicate<Flow> condition) {
        flows().stream().filter(condition).forEach(flow -> remove(flow.key()));
    }

    @Override
    public void onLearn(Action.Learn learn, long[] fields) {
        clients.learn(learn, fields);
    }

    @Override
    public void onMatch(FlowKey key) {
        if (FlowKey.expires(key.table())) {
            clients.count(key);
        }
        FlowEntry entry = flows.get(key);
        if (entry != null) {
            entry.packets++;
            entry.bytes += PACKET_BYTES;
            markOutdated(entry);
        }
    }

    /** Adds to the counters of a flow, if it exists and its cookie is accepted. */
    void addToCounters(FlowKey key, LongPredicate cookie, long packets, long bytes) {
        FlowEntry entry = flows.get(key);
        if (entry != null && cookie.test(entry.flow.cookie())) {
            entry.packets += packets;
            entry.bytes += bytes;
            markOutdated(entry);
        }
    }

    /** Applies the controller's change atomically, or rejects all of it. */
    void change(FlowDelta delta) throws DatapathException {
        delta.putMeters().forEach(this::putMeter);
        for (Flow flow : delta.add()) {
            if (actions(flow).anyMatch(this::usesMissingMeter)) {
                throw rejected("METER_MOD_FAILED/OFPMMFC_INVALID_METER", flow);
            }
            Optional<String> rejection = FlowRules.validate(flow);
            if (rejection.isPresent()) {
                throw rejected(rejection.get(), flow);
            }
        }
        List<FlowKey> deleted = delta.delete().stream()
                .filter(key -> Stream.ofNullable(flows.get(key)).anyMatch(entry -> owner.owns(entry.flow.cookie())))
                .toList();
        requireRoom(deleted, delta.add());
        List<FlowEntry> replaced = new ArrayList<>();
        deleted.forEach(key -> set(key, Optional.empty()).ifPresent(replaced::add));
        delta.add().forEach(flow -> add(flow).ifPresent(replaced::add));
        delta.putGroups().forEach(group -> groups.put(group.id(), group));
        delta.deleteGroups().forEach(groups::remove);
        Set<Long> orphaned = replaced.stream()
                .flatMap(FlowTables::learnActions)
                .map(Action.Learn::cookie)
                .filter(cookie -> !learners.containsKey(cookie))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!orphaned.isEmpty()) {
            clients.delete(orphaned);
            removeIf(flow -> orphaned.contains(flow.cookie()));
        }
        delta.deleteMeters().forEach(this::removeMeter);
    }

    /** Executes the learn actions of a flow that a packet has matched. Returns true if that added a flow. */
    boolean learn(FlowKey matched) {
        boolean added = false;
        for (Action.Learn learn : Stream.ofNullable(flows.get(matched))
                .flatMap(FlowTables::learnActions)
                .filter(action -> !FlowKey.expires(action.key().table()))
                .toList()) {
            added |= add(learn.learned())
                    .filter(before -> before.flow.equals(learn.learned()))
                    .isEmpty();
        }
        return added;
    }

    private static Stream<Action.Learn> learnActions(FlowEntry entry) {
        return actions(entry.flow).filter(Action.Learn.class::isInstance).map(Action.Learn.class::cast);
    }

    private boolean usesMissingMeter(Action action) {
        return action instanceof Action.ToMeter(int id) && owner.ownsMeter(id) && !meters.containsKey(id);
    }

    private static Stream<Action> actions(Flow flow) {
        return flow.instructions().stream()
                .flatMap(instruction -> instruction instanceof Instruction.ApplyActions(List<Action> actions)
                        ? actions.stream()
                        : Stream.empty());
    }

    boolean sendsToController(FlowKey key) {
        return Stream.ofNullable(flows.get(key))
                .filter(entry -> !SimulatedNatSwitch.receives(entry.flow.cookie()))
                .flatMap(entry -> actions(entry.flow))
                .anyMatch(Action.Controller.class::isInstance);
    }

    List<Meter> meters(FlowKey key) {
        return Optional.ofNullable(flows.get(key)).stream()
                .flatMap(entry -> actions(entry.flow))
                .flatMap(action -> action instanceof Action.ToMeter(int id)
                        ? Optional.ofNullable(meters.get(id)).stream()
                        : Stream.empty())
                .flatMap(installed -> installed.meter().stream())
                .toList();
    }

    void putMeter(Meter meter) {
        meters.put(meter.id(), new InstalledMeter(Optional.of(meter), 0, 0));
    }

    /** Removes a meter and the flows that use it. */
    void removeMeter(int id) {
        meters.remove(id);
        removeIf(flow -> actions(flow).anyMatch(new Action.ToMeter(id)::equals));
    }

    private void requireRoom(List<FlowKey> deleted, List<Flow> added) throws DatapathException {
        if (limits.isEmpty()) {
            return;
        }
        var after = new TreeSet<>(flows.navigableKeySet());
        deleted.forEach(after::remove);
        for (Flow flow : added) {
            after.add(flow.key());
            if (exceedsLimit(after, flow.key().table())) {
                throw rejected("FLOW_MOD_FAILED/OFPFMFC_TABLE_FULL", flow);
            }
        }
    }

    private boolean exceedsLimit(Collection<FlowKey> keys, int table) {
        Integer limit = limits.get(table);
        return limit != null
                && keys.stream().filter(key -> key.table() == table).count() > limit;
    }

    private static DatapathException rejected(String error, Flow flow) {
        return new DatapathException(Outcome.REFUSED, "the switch rejected flow %s: %s".formatted(flow, error));
    }

    // ---- external modifications ----

    void clear() {
        removeIf(_ -> true);
        clients.clear();
        groups.clear();
        meters.clear();
    }

    void limit(int table, int maxFlows) {
        limits.put(table, maxFlows);
    }

    void clearLimits() {
        limits.clear();
    }

    void put(Flow flow) {
        FlowRules.validate(flow).ifPresent(error -> {
            throw new IllegalArgumentException("%s: %s".formatted(flow, error));
        });
        add(flow);
    }

    boolean remove(FlowKey key) {
        return set(key, Optional.empty()).isPresent();
    }

    boolean alter(FlowKey key, UnaryOperator<Flow> change) {
        FlowEntry entry = flows.get(key);
        if (entry == null) {
            return false;
        }
        Flow altered = change.apply(entry.flow);
        if (!altered.key().equals(key)) {
            throw new IllegalArgumentException("the key must remain %s, but is %s".formatted(key, altered.key()));
        }
        add(altered);
        return true;
    }

    /** Removes a group and the flows that use it. */
    boolean removeGroup(int id) {
        boolean existed = groups.remove(id) != null;
        removeIf(flow -> actions(flow).anyMatch(new Action.ToGroup(id)::equals));
        return existed;
    }
}
