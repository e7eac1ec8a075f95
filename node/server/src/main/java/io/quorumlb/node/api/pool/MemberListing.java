package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.FlapPenalty;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.request.MemberCommands;
import io.quorumlb.node.api.request.MemberLabels;
import io.quorumlb.node.core.query.UnhealthyMemberFilter;
import io.quorumlb.node.core.report.MissingObservations;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.wire.ObservationCodec;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.MemberObservation;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.service.ServiceAddresses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Lists members from this node's applied state. A server of a service is one entry, with its other ports inside. */
public final class MemberListing {
    private final NodeState state;
    private final ClusterState cluster;
    private final Model model;
    private final MonotonicTime now;
    private final ShownObjects shown;
    private final Map<Integer, Table> tables = new HashMap<>();

    /** By the ID of a configured pool, the copies of each member in its port pools. */
    private final Map<Integer, Map<Integer, List<Member>>> copies = new HashMap<>();

    /** The slot counts and effective weights of a pool's members, by ID. */
    private record Table(Map<Integer, Integer> slots, Map<Integer, Integer> weights) {}

    public MemberListing(NodeState state, MonotonicTime now) {
        this.state = state;
        this.cluster = state.cluster();
        this.model = cluster.model();
        this.now = now;
        this.shown = new ShownObjects(model);
    }

    /** Returns the requested page. A server counts as troubled, or as still having traffic, if it is so on any port. */
    public ListMembersResponse list(ListMembersRequest request) {
        ListQuery query = ListQuery.of(request);
        List<Pool> pools = query.scope().isEmpty()
                ? model.pools().values().stream()
                        .filter(pool -> !pool.portPool())
                        .toList()
                : List.of(Listings.pool(state, "pool", query.scope()));
        SortedMap<Integer, Member> all = new TreeMap<>();
        for (Pool pool : pools) {
            model.presentMembersOf(pool.id()).forEach(member -> all.put(member.id(), member));
            if (request.getIncludeDeleted()) {
                departing(pool).forEach(member -> all.put(member.id(), member));
            }
        }
        Predicate<Member> filter = request.getTroubled() ? new UnhealthyMemberFilter(state, now) : _ -> true;
        var page = query.page(
                List.copyOf(all.values()),
                member -> filter.test(member) || copiesOf(member).stream().anyMatch(filter),
                member -> MemberLabels.selectable(member, model));
        var response =
                ListMembersResponse.newBuilder().setRevision(cluster.revision()).setNextPageToken(page.next());
        for (Member member : page.objects()) {
            MemberStatus.Builder status = status(member);
            List<Member> others = copiesOf(member);
            if (!others.isEmpty()) {
                status.addAllPorts(ports(member, member.poolId()));
                others.forEach(copy -> status.addOtherPorts(status(copy).addAllPorts(ports(copy, member.poolId()))));
            }
            if (member.retired()) {
                response.addDeletedMembers(status);
            } else {
                response.addMembers(status);
            }
        }
        return response.build();
    }

    private List<Member> departing(Pool pool) {
        List<Member> own = DepartingMembers.of(cluster, pool.id());
        List<Member> members = new ArrayList<>(own);
        for (Pool port : model.portPoolsOf(pool.name())) {
            SortedMap<Integer, Member> originals = model.originalsOf(port);
            DepartingMembers.of(cluster, port.id())
                    .forEach(copy -> members.add(Optional.ofNullable(originals.get(copy.id()))
                            .or(() -> adopt(copy, own))
                            .orElse(copy)));
        }
        return members;
    }

    /** Finds the original of a copy after both have left the model, and records the copy with it. */
    private Optional<Member> adopt(Member copy, List<Member> departing) {
        Optional<Member> original = departing.stream()
                .filter(member -> !model.members().containsKey(member.id())
                        && member.key().address().equals(copy.key().address()))
                .findFirst();
        original.ifPresent(member -> copies.computeIfAbsent(member.poolId(), this::copiesIn)
                .computeIfAbsent(member.id(), _ -> new ArrayList<>())
                .add(copy));
        return original;
    }

    private List<Member> copiesOf(Member member) {
        return copies.computeIfAbsent(member.poolId(), this::copiesIn).getOrDefault(member.id(), List.of());
    }

    private Map<Integer, List<Member>> copiesIn(int poolId) {
        Map<Integer, List<Member>> byOriginal = new HashMap<>();
        for (Pool port :
                model.portPoolsOf(model.pools().find(poolId).orElseThrow().name())) {
            model.originalsOf(port)
                    .forEach((copy, original) -> byOriginal
                            .computeIfAbsent(original.id(), _ -> new ArrayList<>())
                            .add(model.members().find(copy).orElseThrow()));
        }
        return byOriginal;
    }

    /** Names the ports that a member's pool serves, each with its target if that differs. */
    private List<String> ports(Member member, int configuredPool) {
        List<io.quorumlb.proto.v1.Listener> all =
                model.configuredListenersOf(model.pools().find(configuredPool).orElseThrow()).stream()
                        .map(listener -> ModelCodec.toWire(listener, model))
                        .toList();
        return model.listenersOf(member.poolId()).stream()
                .map(listener -> ModelCodec.toWire(listener, model))
                .map(listener -> ServiceAddresses.withTarget(
                        ServiceAddresses.portNames(all).apply(listener),
                        listener,
                        listener.getMemberPort() == 0 ? member.key().port() : listener.getMemberPort()))
                .toList();
    }

    /** Returns a member's status in its own pool. */
    public MemberStatus.Builder status(Member member) {
        Table table = tables.computeIfAbsent(member.poolId(), this::table);
        int weight = table.weights().getOrDefault(member.id(), 0);
        return optionalFields(state, member, now)
                .setMember(shown.member(member))
                .setEffectiveWeight(weight)
                .setSlots(table.slots().getOrDefault(member.id(), 0))
                .setKeepsConnections(ConnectionRetention.keepsAfterFailure(cluster, member))
                .setHeldDown(weight == 0 ? heldDown(state, member, now) : "")
                .setOutgoing(member.retired() && OutgoingMembers.contains(cluster, member))
                .addAllObservations(observationsByNode(state, member, now));
    }

    private Table table(int poolId) {
        var table = new Table(new HashMap<>(), new HashMap<>());
        cluster.generation(poolId).ifPresent(generation -> {
            table.slots().putAll(generation.build().slotsByMember());
            generation.members().forEach(member -> table.weights().put(member.id(), member.effectiveWeight()));
        });
        return table;
    }

    private static MemberStatus.Builder optionalFields(NodeState state, Member member, MonotonicTime now) {
        var status = MemberStatus.newBuilder();
        MemberBalances.of(state, member, now).ifPresent(status::setBalance);
        state.cluster().reportedWeights(member.poolId()).of(member.id()).ifPresent(status::setReportedWeight);
        if (!state.cluster().timers().of(state.cluster().model(), member).isEmpty()) {
            status.setTimers(MemberCommands.remainingTimers(state, member, now));
        }
        return status;
    }

    private static String heldDown(NodeState state, Member member, MonotonicTime now) {
        FlapPenalty penalty = state.penalty(member, now);
        return penalty.heldDown() ? "flapping, penalty %.0f".formatted(penalty.points()) : "";
    }

    /** Returns one entry per node, including nodes that have no observation of the member yet. */
    private static List<MemberObservation> observationsByNode(NodeState state, Member member, MonotonicTime now) {
        List<Observation> observations = new Observations(state, now).of(member.id());
        return state.settings().nodes().stream()
                .map(node -> observations.stream()
                        .filter(observation -> observation.observer().equals(node))
                        .findFirst()
                        .map(MemberListing::toWire)
                        .orElseGet(() -> MemberObservation.newBuilder()
                                .setObserver(node.value())
                                .setDetail(MissingObservations.of(state, node, member, now)
                                        .orElse("not enough probes yet"))
                                .build()))
                .toList();
    }

    private static MemberObservation toWire(Observation observation) {
        return MemberObservation.newBuilder()
                .setObserver(observation.observer().value())
                .setHealth(WireEnums.HEALTH.toWire(observation.health()))
                .setAgeMillis(ObservationCodec.millis(observation.age()))
                .setDetail(observation.detail())
                .setSuspicion(ObservationCodec.SUSPICION.toWire(observation.suspicion()))
                .build();
    }
}
