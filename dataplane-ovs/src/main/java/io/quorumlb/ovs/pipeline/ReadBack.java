package io.quorumlb.ovs.pipeline;

import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.PoolFlows;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.ClientHopPriority;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import io.quorumlb.ovs.pipeline.priority.ReturnEgressPriority;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives forwarding state from a switch's flows, whichever process installed them. */
public final class ReadBack {
    private ReadBack() {}

    /**
     * Returns the installed slot tables, by pool ID.
     *
     * @param flows flows read from the switch
     * @param definitions the expected definition of each table, by pool ID; it gives M, and slots beyond M are ignored
     */
    public static SortedMap<Integer, SlotTable> slotTables(
            FlowSet flows, SortedMap<Integer, PoolDefinition> definitions) {
        SortedMap<Integer, int[]> owners = new TreeMap<>();
        definitions.forEach((set, definition) -> owners.put(set, new int[definition.slots()]));
        for (PoolFlows pool : flows.pools()) {
            SlotFlows slots = pool.slots();
            for (int index = 0; index < slots.size(); index++) {
                setOwner(owners, slots.set(index), slots.slot(index), slots.instructions(index));
            }
        }
        // Another program may have given a slot a flow of another form, such as a higher priority.
        for (InstalledFlow installed : flows.inTable(PipelineTable.SLOTS.id())) {
            Flow flow = installed.flow();
            matched(flow, Field.REG0)
                    .ifPresent(set -> matched(flow, Field.REG1)
                            .ifPresent(slot -> setOwner(owners, set, slot, flow.instructions())));
        }
        SortedMap<Integer, SlotTable> tables = new TreeMap<>();
        definitions.forEach((set, definition) -> {
            int[] ofSet = Objects.requireNonNull(owners.get(set));
            tables.put(set, SlotTable.readBack(definition, slot -> ofSet[slot]));
        });
        return Collections.unmodifiableSortedMap(tables);
    }

    /** Returns the slot tables in a list of flows, by pool ID. */
    public static SortedMap<Integer, SlotTable> slotTables(
            Collection<Flow> flows, SortedMap<Integer, PoolDefinition> definitions) {
        return slotTables(FlowSet.of(List.copyOf(flows), new TreeMap<>()), definitions);
    }

    private static void setOwner(SortedMap<Integer, int[]> owners, int set, int slot, List<Instruction> instructions) {
        int[] ofSet = owners.get(set);
        if (ofSet != null && slot >= 0 && slot < ofSet.length) {
            ofSet[slot] = owner(instructions);
        }
    }

    /**
     * Returns the pools that a delta affects, with 0 for the flows of no pool; empty if it changes a meter.
     *
     * @param installed our flows before the change
     */
    public static Optional<SortedSet<Integer>> affectedPools(FlowDelta delta, FlowSet installed) {
        if (delta.changesMeters()) {
            return Optional.empty();
        }
        SortedSet<Integer> pools = new TreeSet<>();
        delta.putGroups().forEach(group -> pools.add(SlotFunctions.poolOf(group.id())));
        delta.deleteGroups().forEach(group -> pools.add(SlotFunctions.poolOf(group)));
        installed.cookiesTouchedBy(delta).forEach(cookie -> pools.add(Cookie.pool(cookie)));
        return Optional.of(pools);
    }

    /**
     * Returns the pools whose flows differ between two snapshots; empty if something outside any pool differs, such as
     * a port.
     */
    public static Optional<SortedSet<Integer>> changedPools(SwitchSnapshot before, SwitchSnapshot now) {
        if (!before.ports().equals(now.ports())
                || !before.groups().equals(now.groups())
                || !before.hasSameMeters(now)) {
            return Optional.empty();
        }
        SortedSet<Integer> pools = now.own().changedSince(before.own());
        return pools.contains(0) ? Optional.empty() : Optional.of(pools);
    }

    /**
     * Merges a dump of some pools into a full snapshot.
     *
     * @param full the last full snapshot
     * @param pools the pools that were dumped again
     * @param partial their flows, with all ports, groups and meters
     */
    public static SwitchSnapshot merge(SwitchSnapshot full, SortedSet<Integer> pools, SwitchSnapshot partial) {
        // Another pool's group stays as it was, so that the next audit notices if it has changed.
        SortedMap<Integer, Group> groups = new TreeMap<>(full.groups());
        pools.forEach(pool -> groups.compute(
                SlotFunctions.groupOf(pool), (id, _) -> partial.groups().get(id)));
        return new SwitchSnapshot(
                full.own().with(pools, partial.own()),
                full.foreign(),
                partial.ports(),
                groups,
                partial.meters(),
                partial.otherMeters());
    }

    /** Returns true if the switch has been programmed to forward for some pool. */
    public static boolean hasPools(SwitchSnapshot snapshot) {
        return hasKind(snapshot, Cookie.Kind.MARKER);
    }

    /** Returns a test for the addresses that have a flow for ARP requests or neighbour solicitations. */
    public static Predicate<IpAddress> respondsFor(SwitchSnapshot snapshot) {
        Set<Match.Term> terms = terms(snapshot, IngressPriority.NEIGHBOUR_REQUEST);
        return address -> terms.contains(
                Headers.term(address.family() == IpFamily.IPV4 ? Field.ARP_TPA : Field.ND_TARGET, address));
    }

    /** Returns a test for the VIPs whose packets the switch passes to their listeners. */
    public static Predicate<IpAddress> acceptsVip(SwitchSnapshot snapshot) {
        Set<Match.Term> terms = terms(snapshot, IngressPriority.VIP);
        return vip -> terms.contains(Headers.term(Headers.destination(vip.family()), vip));
    }

    private static Set<Match.Term> terms(SwitchSnapshot snapshot, Priority priority) {
        FlowKey first = priority.key(Match.of());
        return snapshot.shared().withPriority(first.table(), first.priority()).keySet().stream()
                .flatMap(key -> key.match().terms().stream())
                .collect(Collectors.toSet());
    }

    /** Returns true if the switch has the flows that report source NAT connections to the controller. */
    public static boolean hasSourceNat(SwitchSnapshot snapshot) {
        return !snapshot.sharedFlows(PipelineTable.UNKNOWN_CONNECTION.id()).isEmpty();
    }

    /** Returns true if the switch drops the packets of unknown connections, because its table was being filled. */
    public static boolean isFilling(SwitchSnapshot snapshot) {
        return hasKind(snapshot, Cookie.Kind.FILLING);
    }

    /** Returns the switch's flows without those that drop the packets of unknown connections during a transfer. */
    public static List<Flow> withoutFilling(SwitchSnapshot snapshot) {
        return snapshot.ownFlows().values().stream()
                .filter(flow -> !Cookie.isKind(flow.cookie(), Cookie.Kind.FILLING))
                .toList();
    }

    /** Returns true if the switch has the flows that write copies of connections into its table. */
    public static boolean receivesCopies(SwitchSnapshot snapshot) {
        return !snapshot.sharedFlows(PipelineTable.APPLY_COPY.id()).isEmpty();
    }

    /** Returns the MAC addresses to which the switch sends copies of connections. */
    public static SortedSet<MacAddress> copyReceivers(SwitchSnapshot snapshot) {
        return snapshot.own().inTable(PipelineTable.SEND_COPY.id()).stream()
                .map(InstalledFlow::flow)
                .flatMap(flow -> flow.instructions().stream())
                .flatMap(instruction -> instruction instanceof Instruction.ApplyActions(List<Action> actions)
                        ? actions.stream()
                        : Stream.empty())
                .flatMap(action ->
                        action instanceof Action.Clone(List<Action> actions) ? actions.stream() : Stream.of(action))
                .flatMap(action -> action instanceof Action.SetField set && set.field() == Field.ETH_DST
                        ? Stream.of(new MacAddress(set.value()))
                        : Stream.empty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean hasKind(SwitchSnapshot snapshot, Cookie.Kind kind) {
        return snapshot.own().pools().stream()
                .flatMap(pool -> pool.others().values().stream())
                .anyMatch(installed -> Cookie.isKind(installed.flow().cookie(), kind));
    }

    /** Returns the installed MAC address of each member, by member ID. */
    public static SortedMap<Integer, MacAddress> memberMacs(Collection<Flow> flows) {
        SortedMap<Integer, MacAddress> macs = new TreeMap<>();
        for (Flow flow : flows) {
            boolean egress =
                    flow.key().table() == PipelineTable.EGRESS.id() && Cookie.isKind(flow.cookie(), Cookie.Kind.EGRESS);
            if ((egress || Cookie.isKind(flow.cookie(), Cookie.Kind.TUNNEL)) && Cookie.object(flow.cookie()) != 0) {
                written(flow.instructions(), Field.ETH_DST)
                        .ifPresent(mac -> macs.put(Cookie.object(flow.cookie()), new MacAddress(mac)));
            }
        }
        return Collections.unmodifiableSortedMap(macs);
    }

    /**
     * Returns the installed next-hop MAC address for replies, by address family. A family whose replies are dropped is
     * absent.
     */
    public static SortedMap<IpFamily, MacAddress> nextHopMacs(Collection<Flow> flows) {
        return destinationMacs(flows, flow -> flow.key().table() == PipelineTable.RETURN_EGRESS.id());
    }

    private static SortedMap<IpFamily, MacAddress> destinationMacs(Collection<Flow> flows, Predicate<Flow> selected) {
        SortedMap<IpFamily, MacAddress> macs = new TreeMap<>();
        for (Flow flow : flows) {
            if (selected.test(flow) && !isRoute(flow)) {
                written(flow.instructions(), Field.ETH_DST)
                        .ifPresent(mac -> macs.put(
                                matched(flow, Field.ETH_TYPE).equals(OptionalInt.of(Headers.ETH_TYPE_IPV6))
                                        ? IpFamily.IPV6
                                        : IpFamily.IPV4,
                                new MacAddress(mac)));
            }
        }
        return Collections.unmodifiableSortedMap(macs);
    }

    /** Returns the installed MAC address of the router to which source NAT sends replies on a port, by family. */
    public static SortedMap<IpFamily, MacAddress> replyRouterMacs(Collection<Flow> flows, int port) {
        return destinationMacs(
                flows,
                flow -> flow.key().table() == PipelineTable.CLIENT_HOP.id()
                        && matched(flow, Registers.OUT_PORT).equals(OptionalInt.of(port)));
    }

    /** Returns the router that table 25 has for each prefix of a port. */
    public static SortedMap<InterfacePrefix, MacAddress> routeMacs(Collection<Flow> flows, int port) {
        SortedMap<InterfacePrefix, MacAddress> routers = new TreeMap<>();
        for (Flow flow : flows) {
            if (flow.key().table() == PipelineTable.RETURN_EGRESS.id()
                    && isRoute(flow)
                    && flow.instructions().stream()
                            .anyMatch(instruction -> instruction instanceof Instruction.ApplyActions(var actions)
                                    && actions.contains(new Action.Output(port)))) {
                written(flow.instructions(), Field.ETH_DST)
                        .ifPresent(mac -> prefix(flow).ifPresent(prefix -> routers.put(prefix, new MacAddress(mac))));
            }
        }
        return routers;
    }

    private static boolean isRoute(Flow flow) {
        return ReturnEgressPriority.UPLINK_ROUTE.contains(flow.key())
                || ReturnEgressPriority.SEGMENT_ROUTE.contains(flow.key())
                || ClientHopPriority.ROUTE.contains(flow.key());
    }

    private static Optional<InterfacePrefix> prefix(Flow flow) {
        Match match = flow.key().match();
        try {
            return match.term(Field.IPV4_DST)
                    .map(term -> new InterfacePrefix(new Ipv4Address((int) term.value()), Long.bitCount(term.mask())))
                    .or(() -> match.term(Field.IPV6_DST)
                            .map(term -> new InterfacePrefix(
                                    new Ipv6Address(term.high(), term.value()),
                                    Long.bitCount(term.maskHigh()) + Long.bitCount(term.mask()))));
        } catch (IllegalArgumentException _) {
            // An IPv4-mapped address: someone has forged the flow, and it is deleted.
            return Optional.empty();
        }
    }

    private static OptionalInt matched(Flow flow, Field field) {
        return flow.key()
                .match()
                .term(field)
                .filter(Match.Term::isExact)
                .map(term -> OptionalInt.of((int) term.value()))
                .orElse(OptionalInt.empty());
    }

    /** A slot flow that does not continue to a member counts as having no owner. */
    private static int owner(List<Instruction> instructions) {
        boolean forwards = !instructions.isEmpty()
                && instructions.getLast() instanceof Instruction.GotoTable(int next)
                && (next == PipelineTable.MEMBER.id() || next == PipelineTable.ROUTE.id());
        return forwards ? (int) written(instructions, Field.REG2).orElse(SlotTable.NO_OWNER) : SlotTable.NO_OWNER;
    }

    private static OptionalLong written(List<Instruction> instructions, Field field) {
        for (Instruction instruction : instructions) {
            if (instruction instanceof Instruction.ApplyActions(List<Action> actions)) {
                for (Action action : actions) {
                    if (action instanceof Action.SetField set && set.field() == field) {
                        return OptionalLong.of(set.value());
                    }
                }
            }
        }
        return OptionalLong.empty();
    }
}
