package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The flows of the tables in which all flows expire. They are kept apart
 * from the other flows, because they change all the time and no flow dump of the controller includes them.
 */
final class LearnedFlows {
    private static final class Entry {
        private Classifier.CompiledFlow compiled;
        private long expiresAt;
        private long packets;

        Entry(Flow flow) {
            compiled = new Classifier.CompiledFlow(flow);
        }
    }

    private final SortedMap<FlowKey, Entry> entries = new TreeMap<>();
    private final LongSupplier nanos;

    LearnedFlows(LongSupplier nanos) {
        this.nanos = nanos;
    }

    Optional<Flow> find(int table, long[] fields) {
        expire();
        return entries.values().stream()
                .filter(entry -> entry.compiled.flow.key().table() == table && entry.compiled.matches(fields))
                .findFirst()
                .map(entry -> entry.compiled.flow);
    }

    void count(FlowKey key) {
        Optional.ofNullable(entries.get(key)).ifPresent(entry -> entry.packets++);
    }

    /** Returns false if the action's limit keeps it from adding or changing a flow. */
    boolean admits(Action.Learn learn) {
        return learn.limit()
                .filter(limit -> entries.size() >= limit.flows()
                        && withCookie(learn.cookie(), -1).size() >= limit.flows())
                .isEmpty();
    }

    /** Adds the flow for a packet. An existing flow gets the new actions and timeout, and keeps its counter. */
    void learn(Action.Learn learn, long[] fields) {
        Match match = learn.key().match();
        for (Field field : learn.matched()) {
            match = match.with(new Match.Term(
                    field,
                    fields[FieldIndex.high(field)],
                    fields[FieldIndex.of(field)],
                    field.fullMaskHigh(),
                    field.fullMask()));
        }
        List<Action> loads = learn.loads().stream()
                .<Action>map(load -> new Action.SetField(load.destination(), fields[FieldIndex.of(load.source())]))
                .toList();
        var flow = new Flow(
                new FlowKey(learn.key().table(), learn.key().priority(), match),
                learn.cookie(),
                List.of(new Instruction.ApplyActions(loads)),
                learn.learned().lifetime());
        add(flow);
    }

    /** Adds a flow, or replaces its actions and restarts its timeout. */
    void add(Flow flow) {
        int seconds = flow.lifetime().hardSeconds();
        expire();
        Entry entry = entries.computeIfAbsent(flow.key(), _ -> new Entry(flow));
        entry.compiled = new Classifier.CompiledFlow(flow);
        entry.expiresAt = seconds == 0 ? Long.MAX_VALUE : nanos.getAsLong() + TimeUnit.SECONDS.toNanos(seconds);
    }

    List<InstalledFlow> withCookie(long cookie, long mask) {
        expire();
        return entries.values().stream()
                .filter(entry -> ((entry.compiled.flow.cookie() ^ cookie) & mask) == 0)
                .map(entry -> new InstalledFlow(entry.compiled.flow, entry.packets, 0))
                .toList();
    }

    /** Deletes the flows with these cookies. */
    void delete(Set<Long> cookies) {
        entries.values().removeIf(entry -> cookies.contains(entry.compiled.flow.cookie()));
    }

    void clear() {
        entries.clear();
    }

    private void expire() {
        long now = nanos.getAsLong();
        entries.values().removeIf(entry -> now >= entry.expiresAt);
    }
}
