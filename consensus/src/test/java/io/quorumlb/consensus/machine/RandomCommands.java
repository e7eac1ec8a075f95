package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.RunAction;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer.State;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.model.ServiceParts;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.OriginCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Cidr;
import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Seeded commands, about half of which are valid in the current state. */
public final class RandomCommands {
    private static final int KINDS = 21;

    private final SplittableRandom random;
    private final SplittableRandom labelling;
    private final SplittableRandom upgrading;
    private final SplittableRandom updating;
    private final SplittableRandom owning;
    private final SplittableRandom tracking;
    private final SplittableRandom running;
    private final SplittableRandom resetting;
    private final SplittableRandom serving;
    private final SplittableRandom takingOver;
    private final SplittableRandom listening;
    private final RandomObjects updateValues;
    private final RandomObjects objects;
    private final RandomGenerations generations;
    private final RandomFilters filters;
    private final boolean startsAtLevelZero;
    private long millis;

    public RandomCommands(long seed) {
        startsAtLevelZero = seed % 4 == 2;
        random = new SplittableRandom(seed);
        labelling = new SplittableRandom(seed + 1_000_000);
        upgrading = new SplittableRandom(seed + 2_000_000);
        updating = new SplittableRandom(seed + 3_000_000);
        updateValues = new RandomObjects(updating, updating, new SplittableRandom(seed + 4_000_000));
        objects = new RandomObjects(random, labelling, new SplittableRandom(seed + 5_000_000));
        owning = new SplittableRandom(seed + 40_000_000);
        resetting = new SplittableRandom(seed + 200_000_000);
        serving = new SplittableRandom(seed + 299_000_000);
        takingOver = new SplittableRandom(seed + 320_000_000);
        listening = new SplittableRandom(seed + 395_000_000);
        tracking = new SplittableRandom(seed + 50_000_000);
        running = new SplittableRandom(seed + 270_000_000);
        generations = new RandomGenerations(random, upgrading, objects);
        filters = new RandomFilters(new SplittableRandom(seed + 140_000_000));
    }

    /** Returns the start of this history: the highest feature level, or level 0 for every fourth seed, to cover upgrades. */
    public ClusterState initialState() {
        return startsAtLevelZero ? TestStates.atLevel(0) : TestStates.latest();
    }

    /** Returns the state after some commands. */
    public static ClusterState state(long seed, int commands) {
        RandomCommands source = new RandomCommands(seed);
        ClusterState state = source.initialState();
        for (int i = 0; i < commands; i++) {
            state = StateMachine.apply(state, source.next(state)).state();
        }
        return state;
    }

    /** Returns the state of the first seed that ends with a member, for tests that need one. */
    public static ClusterState populatedState() {
        return LongStream.range(3, 100)
                .mapToObj(seed -> state(seed, 400))
                .filter(state -> state.model().members().values().stream().anyMatch(member -> !member.retired()))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Returns a command that may or may not fit the state; some say who they are, some of these again. What the log would not
     * take at the present feature level has that raised instead.
     */
    public Command next(ClusterState state) {
        Command command = filters.vary(state, withMoreFields(state, command(state)));
        Command next = random.nextInt(3) == 0 ? new Command.Requested(origin(state, command), command) : command;
        OptionalInt missing = FeatureLevels.unmetLevel(next, state.featureLevel());
        return missing.isPresent() ? new Command.SetFeatureLevel(missing.getAsInt()) : next;
    }

    /** Replaces some updates with ones of random fields. It draws from its own source, so a seed's other commands stay the same. */
    private Command withMoreFields(ClusterState state, Command command) {
        return switch (command) {
            case Command.UpdatePool(String pool, var _)
            when updating.nextInt(4) == 0 ->
                new Command.UpdatePool(pool, Patch.copying(someOf(PoolFields.ALL), updateValues.pool()));
            case Command.UpdateMember(String pool, String member, var _)
            when updating.nextInt(4) == 0 ->
                new Command.UpdateMember(pool, member, Patch.copying(someOf(MemberFields.ALL), updateValues.member()));
            case Command.CreateListener(String pool, var listener)
            when listener.traffic() instanceof Traffic.Ports && serving.nextInt(3) == 0 ->
                service(state, pool, listener);
            case Command.Timed timed when running.nextInt(3) == 0 -> runStep(state, timed);
            case Command.UpdateMember _ when owning.nextInt(6) == 0 -> ownership(state);
            case Command.UpdateMember _ when resetting.nextInt(8) == 0 -> reset(state);
            case Command.UpdateMember _
            when takingOver.nextInt(12) == 0 ->
                takingOver.nextBoolean()
                        ? new Command.SetProvisionalTakeover(takingOver.nextInt(3) == 0)
                        : new Command.SetFailoverTime(FailoverTime.ofMillis(100 * takingOver.nextInt(1, 8)));
            case Command.SetNode _
            when listening.nextInt(8) == 0 ->
                new Command.SetClusterPorts(new ClusterPorts(List.of(7_501, listening.nextInt(7_502, 7_510))));
            case Command.UpdatePool _
            when tracking.nextInt(4) == 0 -> new Command.SetConnectionTag(tracking.nextLong());
            case Command.CommitGeneration commit
            when state.connectionTag().isPresent() && tracking.nextInt(4) == 0 -> handover(state, commit);
            default -> command;
        };
    }

    /** Adds two ports to a pool's service, which usually gives it port pools. */
    private Command service(ClusterState state, String pool, Listener like) {
        List<Command.Edit> edits = new ArrayList<>();
        SortedSet<String> names = new TreeSet<>();
        for (int port : List.of(serving.nextInt(2_000, 2_003), serving.nextInt(2_003, 2_006))) {
            names.add(pool + "-" + port);
            edits.add(new Command.CreateListener(
                    pool,
                    TestObjects.listener(
                            0,
                            pool + "-" + port,
                            like.vip(),
                            new Traffic.Ports(Protocol.TCP, new PortRange(port, port), OptionalInt.of(port)),
                            0)));
        }
        SortedSet<String> lists = new TreeSet<>(state.model().prefixLists().values().stream()
                .map(PrefixList::name)
                .toList());
        edits.add(new Command.UpdatePool(
                pool, PoolFields.SERVICE.to(Optional.of(new ServiceParts(names, lists, serving.nextInt(4) != 0)))));
        return new Command.Batch(edits);
    }

    /** Mostly continues a run that has a claim, so that histories reach the later phases. */
    private Command runStep(ClusterState state, Command.Timed timed) {
        Model model = state.model();
        List<Member> claimed = model.members().values().stream()
                .filter(member -> state.timers().of(member.id()).claim().isPresent())
                .toList();
        String run = "r" + running.nextInt(3);
        boolean newest = state.supports(Feature.RUN_OUTAGE_GUARD);
        List<String> paths = List.of(timed.pool() + "/" + timed.member());
        if (claimed.isEmpty() || running.nextInt(4) == 0) {
            return new Command.StepMemberRun(
                    run,
                    paths,
                    new RunAction.Claim(
                            "owner",
                            running.nextInt(4) == 0 ? "r0" : "",
                            newest && run.equals("r1") ? paths : List.of()));
        }
        Member member = claimed.get(running.nextInt(claimed.size()));
        return new Command.StepMemberRun(
                state.timers().of(member.id()).claim().orElseThrow().run(),
                List.of(model.pools().find(member.poolId()).orElseThrow().name() + "/" + member.name()),
                switch (running.nextInt(6)) {
                    case 0 -> new RunAction.Release();
                    case 1 -> new RunAction.Stop();
                    case 2 -> new RunAction.Enable(running.nextInt(2) * 5_000L);
                    default ->
                        newest && run.equals("r1")
                                ? new RunAction.MoveClients()
                                : new RunAction.Drain(running.nextInt(1, 3));
                });
    }

    private Command handover(ClusterState state, Command.CommitGeneration commit) {
        long revision = state.handovers().revision() - tracking.nextInt(2);
        return switch (tracking.nextInt(6)) {
            case 0 -> new Command.EndLearning(revision);
            case 1 ->
                new Command.EndHandovers(new TreeSet<>(state.model().pools().keySet()), revision);
            case 2 -> new Command.RecordUnconfirmed(new TreeSet<>(List.of(new NodeId("n" + tracking.nextInt(1, 4)))));
            case 3 -> new Command.MoveListeners(revision);
            default -> new Command.TrackSlots(commit);
        };
    }

    private Command reset(ClusterState state) {
        var filter = new ConnectionFilter(
                new TreeSet<>(state.model().listeners().keySet()),
                new TreeSet<>(state.model().members().keySet()),
                Optional.of(Cidr.parse("2001:db8::/32")),
                resetting.nextInt(65_536),
                new TreeSet<>(List.of(IpAddress.parse("192.0.2.14"))),
                resetting.nextInt(65_536));
        return new Command.ResetConnections(
                new ConnectionReset(resetting.nextInt(4) == 0 ? ConnectionFilter.ALL : filter, resetting.nextInt()));
    }

    private Command ownership(ClusterState state) {
        var node = new NodeId("n" + owning.nextInt(1, 4));
        if (state.nodeLinks().size() < 2 && owning.nextBoolean()) {
            SortedMap<String, NodeLink> links = new TreeMap<>();
            state.model()
                    .segments()
                    .values()
                    .forEach(segment -> links.put(
                            segment.name(),
                            new NodeLink(
                                    new MacAddress(0x0200_0000_0000L + owning.nextInt(256)), owning.nextBoolean())));
            return new Command.SetNodeLinks(new TreeMap<>(Map.of(node, links)));
        }
        return new Command.AssignVips(
                state.model().ownedVips().keySet().stream()
                        .map(vip -> new VipAssignment(
                                vip, node, owning.nextBoolean() ? OptionalLong.of(0) : OptionalLong.empty()))
                        .toList(),
                new TreeSet<>(owning.nextBoolean() ? List.of() : List.of(new NodeId("n1"))),
                "drawn",
                owning.nextInt(10_000));
    }

    private <T> List<T> someOf(List<T> all) {
        return all.stream().filter(_ -> updating.nextBoolean()).toList();
    }

    private Origin origin(ClusterState state, Command command) {
        millis += random.nextInt(60_000);
        int number = random.nextInt(100);
        Origin origin = new Origin(
                new RequestId("r" + number),
                rarely() ? "other" : OriginCodec.content(command),
                Math.max(0, millis - (rarely() ? 300_000 : 0)),
                rarely() ? OptionalLong.of(state.revision() + random.nextInt(2)) : OptionalLong.empty(),
                labelling.nextInt(8) == 0
                        ? OptionalLong.of(labelling.nextLong(state.revision() + 1))
                        : OptionalLong.empty(),
                Optional.empty());
        return number % 3 == 0 ? origin : origin.withAuthor(Optional.of(author(number)));
    }

    private static AuditInfo author(int number) {
        Role role = number % 2 == 0 ? Role.OPERATOR : Role.ADMIN;
        return new AuditInfo(
                new Caller("user " + number, role, "10.40.0." + number),
                "Method" + number,
                "object/" + number,
                new NodeId("n" + number));
    }

    private Command command(ClusterState state) {
        return switch (random.nextInt(KINDS)) {
            case 0 -> new Command.CreateSegment(objects.segment());
            case 1 -> rarely() ? new Command.DeleteSegment(name("s")) : new Command.CreateSegment(objects.segment());
            case 2 -> new Command.CreatePool(objects.pool());
            case 3 -> rarely() ? new Command.DeletePool(name("p")) : new Command.CreatePool(objects.pool());
            case 4, 5 -> createMember(state);
            case 6 -> rarely() ? new Command.DeleteMember(name("p"), name("m")) : generations.next(state);
            case 7 ->
                Command.setMemberAdmin(
                        name("p"), name("m"), random.nextBoolean() ? AdminState.DRAINED : AdminState.ENABLED);
            case 8 -> Command.setMemberWeight(name("p"), name("m"), random.nextInt(-1, TableMember.WEIGHT_MAX + 2));
            case 9 ->
                rarely()
                        ? new Command.DeleteListener(name("l"))
                        : new Command.CreateListener(name("p"), objects.listener(state));
            case 10 ->
                random.nextBoolean()
                        ? Command.setMemberCeiling(name("p"), name("m"), random.nextInt(-1, TableMember.WEIGHT_MAX + 2))
                        : Command.setMemberMac(name("p"), name("m"), objects.mac());
            case 11 ->
                rarely()
                        ? new Command.CompactPool(name("p"), random.nextInt(SlotTable.SLOTS_MAX))
                        : generations.next(state);
            case 13 ->
                random.nextBoolean() ? Command.setPoolGuards(name("p"), objects.guards()) : override(state, name("p"));
            case 12 -> service();
            case 14 -> new Command.SetWhenEmpty(name("l"), objects.policy());
            case 15 -> minEligible(state, name("p"), random.nextInt(0, 5));
            case 16 -> redefined(state);
            case 17 -> rarely() ? batch(state) : generations.next(state);
            case 18 -> timed();
            case 19 -> random.nextBoolean() ? timed() : new Command.AdvanceClock(millis += random.nextInt(5_000));
            default -> {
                // Drawn in any case: the histories of a seed stay what they were in all else.
                Command generation = generations.next(state);
                yield upgrading.nextInt(4) == 0 ? upgrade() : generation;
            }
        };
    }

    private Command timed() {
        long duration = rarely() ? random.nextLong(-1, 2_000) : random.nextLong(1_000, 100_000);
        return switch (random.nextInt(5)) {
            case 0 -> new Command.ReleaseMember(name("p"), name("m"));
            case 1 ->
                new Command.DrainMember(
                        name("p"), name("m"), rarely() ? OptionalLong.empty() : OptionalLong.of(duration));
            case 2 -> ramp(name("p"), name("m"), duration, random.nextInt(0, 102));
            default ->
                new Command.HoldMember(
                        name("p"),
                        name("m"),
                        random.nextBoolean() ? Health.UP : Health.DOWN,
                        duration,
                        "reason".repeat(random.nextInt(35)));
        };
    }

    /** Draws nothing: the histories of a seed stay what they were in all else. */
    private static Command ramp(String pool, String member, long duration, int steps) {
        return duration % 2 == 0
                ? new Command.RampMember(pool, member, duration, steps)
                : new Command.RampWeight(pool, member, steps * 5, duration, steps);
    }

    private Command minEligible(ClusterState state, String pool, int members) {
        return switch (labelling.nextInt(8)) {
            case 0 -> new Command.SetFeatureLevel(labelling.nextInt(FeatureLevel.known() + 1));
            case 1, 2 -> nodes(state);
            case 3, 4 ->
                Command.setPoolFollow(
                        pool, labelling.nextBoolean() ? Optional.empty() : Optional.of(objects.followed()));
            default -> Command.setMinEligible(pool, members);
        };
    }

    private Command nodes(ClusterState state) {
        var members = state.nodes().members();
        if (members.isEmpty()) {
            return new Command.BootstrapCluster(List.of(node(1), node(2), node(3)));
        }
        ClusterNode node = node(labelling.nextInt(1, 6));
        return labelling.nextInt(4) == 0
                ? new Command.RemoveNode(node.id())
                : new Command.SetNode(
                        labelling.nextInt(8) == 0 ? Optional.empty() : Optional.ofNullable(members.get(node.id())),
                        node);
    }

    private ClusterNode node(int number) {
        return new ClusterNode(
                new NodeId("n" + number),
                IpAddress.parse("10.40.0." + (number - labelling.nextInt(8) / 7)),
                RandomObjects.pick(labelling, VotingRole.values()),
                labelling.nextBoolean() ? "" : "disk " + labelling.nextInt(3),
                number > 3 ? Enrollment.of(number) : Enrollment.NONE,
                number == 5);
    }

    private Command upgrade() {
        String pool = "p" + upgrading.nextInt(RandomObjects.NAMES - 1);
        return upgrading.nextInt(6) == 0
                ? new Command.CancelPoolUpgrade(pool)
                : new Command.PreparePoolUpgrade(
                        pool,
                        RandomObjects.pick(upgrading, HashAlgoVersion.values()),
                        upgrading.nextInt(8) == 0 ? 1000 : SlotTable.SLOTS_MIN << upgrading.nextInt(4));
    }

    private Command redefined(ClusterState state) {
        if (labelling.nextInt(3) == 0) {
            return labelled();
        }
        return switch (random.nextInt(3)) {
            case 0 -> new Command.SetSegmentGateways(objects.segment());
            case 1 -> Command.setPoolMonitor(name("p"), objects.pool().monitor());
            default -> new Command.SetListener(name("p"), objects.listener(state));
        };
    }

    private Command labelled() {
        return switch (labelling.nextInt(8)) {
            case 0 -> new Command.SetLabels(ObjectKind.SEGMENT, name("s"), objects.labels());
            case 1 -> new Command.SetLabels(ObjectKind.POOL, name("p"), objects.labels());
            case 2 -> new Command.SetLabels(ObjectKind.MEMBER, name("p") + "/" + name("m"), objects.labels());
            case 3 -> new Command.SetLabels(ObjectKind.LISTENER, name("l"), objects.labels());
            case 4 -> new Command.SetLabels(ObjectKind.LOAD_BALANCER, objects.owner(), objects.labels());
            case 5 -> new Command.CreateLoadBalancer(objects.loadBalancer());
            case 6 ->
                new Command.SetLoadBalancer(
                        objects.owner(),
                        labelling.nextBoolean() ? Optional.of(State.DISABLED) : Optional.empty(),
                        labelling.nextBoolean() ? Optional.of("words " + labelling.nextInt(3)) : Optional.empty());
            default -> new Command.DeleteLoadBalancer(objects.owner());
        };
    }

    private Command batch(ClusterState state) {
        List<Command.Edit> parts = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            if (next(state) instanceof Command.Edit edit) {
                parts.add(edit);
            }
        }
        return new Command.Batch(parts);
    }

    private Command override(ClusterState state, String pool) {
        long generation = state.model()
                .pool(pool)
                .map(it -> state.generationNumber(it.id()))
                .orElse(0L);
        Optional<Pool> single = state.model().pool(pool).filter(Pool::singlePrimary);
        if (!state.formerLeases().isEmpty()) {
            return new Command.EndFormerLeases(state.formerLeases().getFirst().revision());
        }
        if (single.isPresent()) {
            return rarely()
                    ? new Command.ConfirmLeases(single.get().id(), generation)
                    : new Command.PromoteMember(pool, name("m"), generation);
        }
        var guards = new TreeSet<>(List.of(objects.pick(Guard.values()), Guard.FLAPPING));
        return new Command.OverrideGuards(pool, new GuardOverride(guards, generation + (rarely() ? 1 : 0)));
    }

    private Command service() {
        var staying = new TreeSet<NodeId>();
        for (int i = 1; i <= 3; i++) {
            if (random.nextBoolean()) {
                staying.add(new NodeId("n" + i));
            }
        }
        var node = new NodeId("n" + random.nextInt(1, 4));
        Command.Service service = random.nextBoolean() ? Command.Service.IN : Command.Service.OUT;
        String reason = "reason " + random.nextInt();
        return labelling.nextInt(4) == 0
                ? new Command.SetMaintenance(node, service, reason, "user", staying, labelling.nextInt(3))
                : new Command.SetService(node, service, reason, staying);
    }

    private boolean rarely() {
        return objects.rarely();
    }

    private String name(String kind) {
        return objects.name(kind);
    }

    private Command createMember(ClusterState state) {
        String pool = name("p");
        String segment = name("s");
        Member member = objects.member();
        boolean counted = state.model().pool(pool).map(Pool::forwarding).equals(Optional.of(Forwarding.SOURCE_NAT));
        return new Command.CreateMember(
                pool, segment, member.withMaxConnections(counted ? member.weight() % 3 * 100 : 0));
    }
}
