package io.quorumlb.node.core.network;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.memo.DerivedMap;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.KnownNeighbours;
import io.quorumlb.node.core.network.state.LocalLinks;
import io.quorumlb.node.core.network.state.MemberMacs;
import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.network.state.Neighbour.Role;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.network.state.NeighbourMacs;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.NeighbourRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Resolves the MAC addresses of members and next hops with ARP and ND. This class keeps the list of addresses,
 * {@link NeighbourRequests} sends the requests, and {@link AddressClaims} evaluates the responses.
 */
public final class NeighbourResolution {
    private static final Duration SCAN_PERIOD = Duration.ofMillis(20);

    /** A probe that fails within this time of a change leaves enough of 2 s for the resolution. */
    private static final Duration PROBE_DELAY_MAX = Duration.ofMillis(1500);

    /** The kernel sends a request per second for each unknown address that a probe needs, outside the budget. */
    private static final int KERNEL_REQUESTS_MAX = 4;

    private static final int LASTING_KERNEL_REQUESTS_MAX = 2;

    private NeighbourResolution() {}

    /** Makes the check for due requests run at once. */
    static void retryNow(StepContext step) {
        step.setNeighbours(step.neighbours().withDue(step.now));
    }

    public static void tick(StepContext step) {
        KnownNeighbours.Sources sources = sources(step, step.neighbours().sources());
        if (step.neighbours().covers(sources)) {
            step.setNeighbours(step.neighbours().withSources(Optional.of(sources)));
        } else {
            SortedMap<NeighbourKey, Neighbour> required = requiredNeighbours(step, sources);
            AddressClaims.applyStaticMacs(step, required);
            step.setNeighbours(step.neighbours().at(sources, required));
            step.network().view().ifPresent(view -> AddressClaims.onKernelTable(step, view));
            NeighbourRequests.markBulk(step);
        }
        KernelEntries.tick(step);
        NeighbourPings.tick(step);
        if (!step.now.reached(step.neighbours().due())
                || !step.now.reached(step.neighbours().nextScan())) {
            return;
        }
        step.setNeighbours(step.neighbours().withNextScan(step.now.plus(SCAN_PERIOD)));
        AddressClaims.evaluate(step);
        NeighbourRequests.send(step);
    }

    /** Visits only the pools that have changed since the last sources. */
    private static KnownNeighbours.Sources sources(StepContext step, Optional<KnownNeighbours.Sources> last) {
        ClusterState cluster = step.log().cluster();
        LocalLinks links = links(step);
        SortedSet<NeighbourKey> gateways = new TreeSet<>();
        step.network()
                .view()
                .ifPresent(view -> gateways.addAll(view.hostRoutes().gateways()));
        Optional<KnownNeighbours.Sources> basis = last.filter(known -> known.links()
                        .equals(links)
                && known.cluster().model().segments().equals(cluster.model().segments()));
        DerivedMap<KnownNeighbours.Deleted> deleted = basis.map(KnownNeighbours.Sources::deleted)
                .orElseGet(DerivedMap::empty)
                .update(
                        step.datapath().built(),
                        basis.map(known -> cluster.poolsChangedSince(known.cluster()))
                                .orElseGet(TreeSet::new),
                        table -> deleted(cluster, links, table));
        return new KnownNeighbours.Sources(cluster, links, gateways, deleted);
    }

    private static LocalLinks links(StepContext step) {
        return LocalLinks.of(
                step.settings().segments(),
                step.settings().nextHops(),
                step.network().view());
    }

    /** Returns the current MAC addresses of the members. */
    public static MemberMacs memberMacs(StepContext step) {
        return new MemberMacs(links(step), new NeighbourMacs(step.neighbours()));
    }

    /** Makes the next step derive the table's addresses again. Their MAC addresses stay. */
    public static void invalidate(StepContext step) {
        step.setNeighbours(step.neighbours().withSources(Optional.empty()));
    }

    /** Returns true if the next step would keep the table's addresses. */
    public static boolean isSettled(StepContext step) {
        return step.neighbours().covers(sources(step, step.neighbours().sources()));
    }

    /** Returns a required neighbour that the table lacks or has with another static MAC address. Visits all members. */
    public static Optional<NeighbourKey> findMissing(StepContext step) {
        return requiredNeighbours(step, sources(step, Optional.empty())).entrySet().stream()
                .filter(required -> !Optional.ofNullable(
                                step.neighbours().byKey().get(required.getKey()))
                        .map(Neighbour::configured)
                        .equals(Optional.of(required.getValue().configured())))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns the neighbours that the node sends to, with their current state. */
    private static SortedMap<NeighbourKey, Neighbour> requiredNeighbours(
            StepContext step, KnownNeighbours.Sources sources) {
        SortedMap<NeighbourKey, Neighbour> required = new TreeMap<>();
        String uplink = step.settings().uplink().interfaceName();
        step.settings()
                .nextHops()
                .values()
                .forEach(router ->
                        require(step, required, new NeighbourKey(uplink, router), Role.ROUTER, Optional.empty()));
        for (Segment segment : step.log().cluster().model().segments().values()) {
            Attachment attachment = step.settings().segments().get(segment.name());
            if (attachment != null) {
                segment.networks().stream()
                        .flatMap(network -> network.router().stream())
                        .forEach(router -> require(
                                step,
                                required,
                                new NeighbourKey(attachment.interfaceName(), router),
                                Role.ROUTER,
                                Optional.empty()));
            }
        }
        step.log().cluster().model().members().values().stream()
                .filter(member ->
                        !member.retired() || OutgoingMembers.contains(step.log().cluster(), member))
                .forEach(member -> key(sources.cluster().model(), sources.links(), member)
                        .ifPresent(key -> require(
                                step, required, key, role(sources.cluster().model(), member), member.staticMac())));
        Stream.concat(
                        sources.deleted().results().values().stream().flatMap(pool -> pool.addresses().stream()),
                        sources.gateways().stream())
                .forEach(key -> require(step, required, key, Role.POLLED, Optional.empty()));
        return required;
    }

    /** A UDP probe may pass without a response. */
    private static Role role(Model model, Member member) {
        return model.pools()
                .find(member.poolId())
                .map(Pool::monitor)
                .filter(monitor -> monitor.sendsProbes()
                        && !(monitor.check() instanceof MonitorCheck.Udp)
                        && monitor.probeTarget(member.key())
                                .address()
                                .equals(member.key().address())
                        && monitor.interval().plus(monitor.timeout()).compareTo(PROBE_DELAY_MAX) <= 0)
                .map(_ -> Role.PROBED)
                .orElse(Role.POLLED);
    }

    /** Returns the neighbours of a pool's deleted members, if it has any. A restarted node must resolve these too. */
    private static Optional<KnownNeighbours.Deleted> deleted(ClusterState cluster, LocalLinks links, BuiltTable table) {
        if (table.deleted().isEmpty()) {
            return Optional.empty();
        }
        Model model = cluster.model();
        SortedSet<NeighbourKey> addresses = new TreeSet<>();
        for (TableMember member : table.deleted().values()) {
            IpAddress address = member.key().address();
            model.segments().values().stream()
                    .filter(segment -> segment.contains(address))
                    .forEach(segment -> links.key(segment.name(), address).ifPresent(addresses::add));
        }
        List<Integer> special = table.deleted().keySet().stream()
                .flatMap(id -> model.members().find(id).stream())
                .filter(member -> OutgoingMembers.contains(cluster, member))
                .filter(member -> member.staticMac().isPresent()
                        || !key(model, links, member).map(addresses::contains).orElse(true))
                .map(Member::id)
                .toList();
        return Optional.of(new KnownNeighbours.Deleted(addresses, special));
    }

    /**
     * One member's static MAC address applies to all members at that IP address. The state machine rejects conflicting
     * ones.
     */
    private static void require(
            StepContext step,
            SortedMap<NeighbourKey, Neighbour> required,
            NeighbourKey key,
            Role role,
            Optional<MacAddress> configured) {
        Optional<Neighbour> listed = Optional.ofNullable(required.get(key));
        Neighbour known = Optional.ofNullable(step.neighbours().byKey().get(key))
                .orElseGet(() -> Neighbour.unknown(role, step.now));
        required.put(
                key,
                known.with()
                        .role(listed.map(Neighbour::role)
                                .filter(other -> other.compareTo(role) < 0)
                                .orElse(role))
                        .configured(listed.flatMap(Neighbour::configured).or(() -> configured))
                        .build());
    }

    /**
     * Returns the neighbour that leads to a member: the member or its router. Empty if this node has no attachment to
     * its segment, or is the member itself.
     */
    public static Optional<NeighbourKey> key(StepContext step, Member member) {
        return key(step.log().cluster().model(), links(step), member);
    }

    private static Optional<NeighbourKey> key(Model model, LocalLinks links, Member member) {
        return model.segments()
                .find(member.segmentId())
                .flatMap(segment -> links.key(segment.name(), model.nextHop(member, links.nextHops())))
                .filter(key -> !links.hostMacs().containsKey(key));
    }

    /**
     * Returns true if a member has responded to ARP or ND since the given time, or has not yet been asked and was not
     * silent before. Its router's responses do not count.
     */
    public static boolean respondedSince(StepContext step, Member member, MonotonicTime time) {
        return key(step, member)
                .filter(key -> key.address().equals(member.key().address()))
                .map(key -> step.neighbours().byKey().get(key))
                .filter(known ->
                        known.confirmed().filter(at -> at.reached(time)).isPresent()
                                || known.responded()
                                || (known.learned().isPresent()
                                        && known.polling().requestedAt().isEmpty()))
                .isPresent();
    }

    /** Returns true if a member must not be probed, because the kernel would send requests for too many addresses. */
    public static boolean withholdsProbes(StepContext step, Member member) {
        int unresolved = step.neighbours().unresolved();
        return unresolved > LASTING_KERNEL_REQUESTS_MAX
                && key(step, member)
                        .map(key -> step.neighbours().byKey().get(key))
                        .filter(known -> known.awaitsBudget() && (known.isAbsent() || unresolved > KERNEL_REQUESTS_MAX))
                        .isPresent();
    }

    /** Resolves a member's address at once after its first failed probe, because the address may have moved. */
    public static void onFirstProbeFailed(StepContext step, int memberId) {
        update(step, memberId, known -> known.suspected(step.now));
    }

    /** Makes a routine request due after a further probe without a response. */
    public static void onProbeUnanswered(StepContext step, int memberId) {
        update(
                step,
                memberId,
                known -> known.withSuspect(true).with(known.polling().dueBy(step.now)));
    }

    private static void update(StepContext step, int memberId, UnaryOperator<Neighbour> change) {
        step.log()
                .cluster()
                .model()
                .members()
                .find(memberId)
                .flatMap(member -> key(step, member))
                .ifPresent(key -> {
                    Neighbour known = step.neighbours().byKey().get(key);
                    if (known != null && !change.apply(known).equals(known)) {
                        SortedMap<NeighbourKey, Neighbour> one = new TreeMap<>();
                        one.put(key, change.apply(known));
                        step.setNeighbours(step.neighbours().with(one));
                    }
                });
    }

    /** Returns the MAC address of the uplink's router; empty if there is none, or it is unresolved. */
    public static Optional<MacAddress> nextHopMac(StepContext step, IpFamily family) {
        return Optional.ofNullable(step.settings().nextHops().get(family))
                .flatMap(router -> new NeighbourMacs(step.neighbours())
                        .mac(step.settings().uplink().interfaceName(), router));
    }

    /** Returns the request for an address; empty while the node has no address of that family on the interface. */
    public static Optional<NeighbourRequest> request(StepContext step, NeighbourKey key) {
        return step.network()
                .view()
                .flatMap(view -> Optional.ofNullable(view.interfaces().get(key.interfaceName())))
                .flatMap(link -> nearest(link.addresses(), key.address())
                        .map(own -> new NeighbourRequest(key.interfaceName(), link.mac(), own, key.address())));
    }

    /** Returns the local address with the longest common prefix with the target, which is the one in its subnet. */
    public static Optional<IpAddress> nearest(SortedSet<IpAddress> own, IpAddress target) {
        return own.stream()
                .filter(address -> address.family() == target.family())
                .max(Comparator.comparingInt(address -> commonBits(address.bytes(), target.bytes())));
    }

    private static int commonBits(byte[] one, byte[] other) {
        int differing = Arrays.mismatch(one, other);
        return differing < 0
                ? Byte.SIZE * one.length
                : Byte.SIZE * differing
                        + Integer.numberOfLeadingZeros((one[differing] ^ other[differing]) & 0xff)
                        - (Integer.SIZE - Byte.SIZE);
    }
}
