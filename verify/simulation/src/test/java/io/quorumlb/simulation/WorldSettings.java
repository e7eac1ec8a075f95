package io.quorumlb.simulation;

import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.monitor.DnsQuestion;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The parameters of a run, drawn from its seed.
 *
 * @param seed the source of all randomness
 * @param nodes the number of nodes
 * @param members the pool's initial member count; operators may add the other hosts
 * @param algorithm the slot table algorithm
 * @param slots the slot count M
 * @param monitor the members' health monitor
 * @param guards the pool's safety limits
 * @param tick the longest time between two steps of an active node
 * @param electionMin the shortest election timeout
 * @param electionMax the longest election timeout
 * @param faults the length of the period in which faults start
 * @param kind the scenario
 * @param whenEmpty the listener's policy for an empty pool
 * @param minEligible the number of eligible members that ends the empty state
 * @param upgrading true if the nodes start at the previous feature level and are upgraded during the faults
 * @param load the target of the writes in a run of kind {@link Kind#WRITE_LOAD}
 * @param network the links, the announcement of the VIP and the forwarding modes
 * @param voters the number of nodes that vote, from n1 on
 * @param syncMax the longest time until a write to the Raft log is durable; if positive, power losses are among the faults
 */
record WorldSettings(
        long seed,
        int nodes,
        int members,
        HashAlgoVersion algorithm,
        int slots,
        HealthMonitor monitor,
        PoolGuards guards,
        Duration tick,
        Duration electionMin,
        Duration electionMax,
        Duration faults,
        Kind kind,
        EmptyPolicy whenEmpty,
        int minEligible,
        boolean upgrading,
        WriteLoad.Target load,
        NetworkPlan network,
        int voters,
        Duration syncMax) {
    static final int HOSTS_MAX = 8;
    static final int VOTERS_MAX = 5;
    static final long FIRST_SEED_WITH_REPLACEMENTS = 1_000_000;

    private static final List<Kind> KINDS = kinds();

    private static final List<EmptyPolicy> POLICIES = List.of(
            new EmptyPolicy.Drop(),
            new EmptyPolicy.FailOpen(),
            new EmptyPolicy.FailOpen(),
            new EmptyPolicy.Withdraw(),
            new EmptyPolicy.Reject());

    private static List<Kind> kinds() {
        List<Kind> kinds = new ArrayList<>(Collections.nCopies(16, Kind.ANYTHING));
        kinds.add(Kind.BLIND_OBSERVER);
        kinds.add(Kind.STALE_MESSAGES);
        kinds.add(Kind.BLIND_MAJORITY);
        kinds.add(Kind.MINORITY_LOST);
        return Collections.unmodifiableList(kinds);
    }

    /** The scenario of a simulated cluster. */
    enum Kind {
        /** Any faults, several at a time, and operators. */
        ANYTHING,
        /** Nothing but one observer whose probes fail while all members answer the others: no generation may come. */
        BLIND_OBSERVER,
        /**
         * Nothing but one node at a time that sees a member down; what the first ones saw reaches the leader only after
         * they have died: no generation may come.
         */
        STALE_MESSAGES,
        /** Nothing but observers that go blind, enough for a majority, while another sees all: no generation may come. */
        BLIND_MAJORITY,
        /** As many nodes as the cluster can do without are lost; the others go on, and see a member die. */
        MINORITY_LOST,
        /** Nothing but steady writes to a slow log, while a member dies and recovers. */
        WRITE_LOAD,
        /** Connections through all planned changes, with one node fault at a time: see {@link ConnectionScenario}. */
        CONNECTIONS,
        /** Any faults, while the primary of a single-primary pool changes: see {@link PrimaryScenario}. */
        SINGLE_PRIMARY,
        /** Faults that never heal: see {@link FaultCaseRun}. */
        LASTING_FAULTS
    }

    static WorldSettings drawn(long seed, int nodes) {
        var dice = new SeededRandom(seed).fork("settings " + nodes);
        var empty = new SeededRandom(seed).fork("when empty");
        var versions = new SeededRandom(seed).fork("versions " + nodes);
        var load = new SeededRandom(seed).fork("write load");
        Kind usual = dice.pick(KINDS);
        Kind kind = usual == Kind.ANYTHING && load.percent(5) ? Kind.WRITE_LOAD : usual;
        var interval = Duration.ofMillis(kind == Kind.STALE_MESSAGES ? 200 : dice.pick(List.of(200, 300, 500, 1000)));
        var timeout = interval.dividedBy(dice.pick(List.of(1, 2, 2)));
        HealthMonitor monitor = monitor(interval, timeout, (int) dice.between(1, 3), (int) dice.between(1, 3));
        boolean upgrading = kind == Kind.ANYTHING && versions.percent(30);
        return new WorldSettings(
                seed,
                nodes,
                (int) dice.between(2, 5),
                dice.percent(25) ? HashAlgoVersion.V1 : HashAlgoVersion.V2,
                256,
                monitor,
                guards(kind, dice),
                dice.percent(10) ? Duration.ofMillis(20) : dice.millis(40, 90),
                Duration.ofMillis(300),
                Duration.ofMillis(600),
                dice.millis(5_000, dice.percent(80) ? 12_000 : 40_000),
                kind,
                empty.pick(POLICIES),
                (int) empty.between(1, 3),
                upgrading,
                load.pick(List.of(WriteLoad.Target.values())),
                NetworkPlan.drawn(new SeededRandom(seed).fork("network")),
                nodes,
                Duration.ZERO);
    }

    /** Returns true if operators also replace members, as an exact apply does. Lower seeds replay known sequences. */
    boolean replacesMembers() {
        return network.nodeHosts() > 0 || seed >= FIRST_SEED_WITH_REPLACEMENTS;
    }

    /** Returns the pool's initial setting.  */
    OnFailure onFailure() {
        return new SeededRandom(seed).fork("on failure").percent(60) ? OnFailure.DRAIN : OnFailure.RESET;
    }

    /** Returns the same world on another network.  */
    WorldSettings on(NetworkPlan other) {
        return new WorldSettings(
                seed,
                nodes,
                members,
                algorithm,
                slots,
                monitor,
                guards,
                tick,
                electionMin,
                electionMax,
                faults,
                kind,
                whenEmpty,
                minEligible,
                upgrading,
                load,
                other,
                voters,
                syncMax);
    }

    /** Returns the same world with steady writes in place of its faults. */
    WorldSettings underLoad(WriteLoad.Target target) {
        return new WorldSettings(
                seed,
                nodes,
                members,
                algorithm,
                slots,
                monitor,
                guards,
                tick,
                electionMin,
                electionMax,
                faults,
                Kind.WRITE_LOAD,
                whenEmpty,
                minEligible,
                false,
                target,
                NetworkPlan.DEDICATED_NAT,
                voters,
                syncMax);
    }

    /** Returns a world of kind {@link Kind#CONNECTIONS}. Every tenth seed lasts longer than five minutes. */
    static WorldSettings withConnections(long seed, int nodes) {
        WorldSettings usual = drawn(seed, nodes);
        var dice = new SeededRandom(seed).fork("connection settings");
        NetworkPlan network = dice.percent(20) ? NetworkPlan.DEDICATED_NAT : NetworkPlan.drawnWithModes(dice);
        return new WorldSettings(
                seed,
                nodes,
                usual.members,
                usual.algorithm,
                usual.slots,
                monitor(Duration.ofSeconds(1), Duration.ofMillis(500), 2, 2),
                guards(Kind.CONNECTIONS, dice),
                Duration.ofMillis(90),
                usual.electionMin,
                usual.electionMax,
                seed % 10 == 0 ? Duration.ofSeconds(380) : dice.millis(50_000, 80_000),
                Kind.CONNECTIONS,
                usual.whenEmpty,
                1,
                false,
                usual.load,
                network,
                nodes,
                Duration.ZERO);
    }

    /** Returns a world with connections whose direct pool has members on n1 and n2. Every third seed has a witness. */
    static WorldSettings withNodeMembers(long seed, int nodes) {
        return withConnections(seed, nodes)
                .on(new NetworkPlan(true, seed % 4 != 0, false, List.of(Forwarding.DIRECT), 0, seed % 3 == 0, 2));
    }

    /** Returns a usual world in which crashes lose unsynced writes. The bound for write load assumes no disk delay. */
    static WorldSettings withPowerLosses(long seed, int nodes) {
        WorldSettings usual = drawn(seed, nodes);
        return new WorldSettings(
                seed,
                nodes,
                usual.members,
                usual.algorithm,
                usual.slots,
                usual.monitor,
                usual.guards,
                usual.tick,
                usual.electionMin,
                usual.electionMax,
                usual.faults,
                usual.kind,
                usual.whenEmpty,
                usual.minEligible,
                usual.upgrading,
                usual.load,
                usual.network,
                nodes,
                usual.kind == Kind.WRITE_LOAD
                        ? Duration.ZERO
                        : new SeededRandom(seed).fork("disks").millis(5, 40));
    }

    /** Returns a world of five voters, with power losses, in which all further nodes are non-voters. */
    static WorldSettings withNonVoters(long seed, int nodes) {
        int voters = Math.min(nodes, VOTERS_MAX);
        WorldSettings usual = withPowerLosses(seed, voters);

        return new WorldSettings(
                seed,
                nodes,
                usual.members,
                usual.algorithm,
                usual.slots,
                usual.monitor,
                usual.guards,
                Duration.ofMillis(60),
                usual.electionMin,
                usual.electionMax,
                Collections.min(List.of(usual.faults, Duration.ofSeconds(12))),
                usual.kind,
                usual.whenEmpty,
                usual.minEligible,
                usual.upgrading,
                usual.load,
                usual.network,
                voters,
                usual.syncMax);
    }

    /** Returns a world whose last node is a witness: with connections for every third seed, else with any faults. */
    static WorldSettings withWitness(long seed, int nodes) {
        WorldSettings usual = seed % 3 == 0 ? withConnections(seed, nodes) : withPowerLosses(seed, nodes);
        return new WorldSettings(
                seed,
                nodes,
                usual.members,
                usual.algorithm,
                usual.slots,
                usual.monitor,
                usual.guards,
                usual.tick,
                usual.electionMin,
                usual.electionMax,
                usual.faults,
                usual.kind,
                usual.whenEmpty,
                usual.minEligible,
                usual.upgrading,
                usual.load,
                usual.network.withWitness(),
                nodes,
                usual.syncMax);
    }

    /** Returns the number of nodes with a switch, from n1 on. */
    int forwarders() {
        return network.witness() ? nodes - 1 : nodes;
    }

    /** Returns a world whose members report weights: with connections for odd seeds, else with any faults. */
    static WorldSettings withReportedWeights(long seed, int nodes) {
        WorldSettings usual =
                seed % 2 == 1 && nodes <= VOTERS_MAX ? withConnections(seed, nodes) : withNonVoters(seed, nodes);
        return usual.checkedBy(new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/health", HttpHeaders.NONE),
                new ExpectedHttpResponse(StatusCodes.SUCCESS, "", "X-Weight"),
                Optional.empty()));
    }

    /** Returns a world of kind {@link Kind#SINGLE_PRIMARY}. */
    static WorldSettings withSinglePrimary(long seed, int nodes) {
        WorldSettings usual = withNonVoters(seed, nodes);
        var dice = new SeededRandom(seed).fork("primary settings");
        boolean flat = dice.percent(70);
        boolean witness = nodes <= VOTERS_MAX && dice.percent(25);
        return new WorldSettings(
                seed,
                nodes,
                usual.members,
                usual.algorithm,
                usual.slots,
                usual.monitor,
                guards(Kind.SINGLE_PRIMARY, dice),
                usual.tick,
                usual.electionMin,
                usual.electionMax,
                Duration.ofSeconds(45),
                Kind.SINGLE_PRIMARY,
                dice.pick(List.of(new EmptyPolicy.Drop(), new EmptyPolicy.Reject())),
                1,
                false,
                usual.load,
                new NetworkPlan(flat, flat && dice.percent(80), false, List.of(Forwarding.SOURCE_NAT), 0, witness, 0),
                usual.voters,
                usual.syncMax);
    }

    /** Returns a world without probes for even seeds, else with one of the other checks of feature level 2. */
    static WorldSettings withOtherChecks(long seed, int nodes) {
        List<MonitorCheck> probes = List.of(
                new MonitorCheck.Icmp(),
                new MonitorCheck.Dns(new DnsQuestion(".", "NS"), ""),
                new MonitorCheck.Dialogue(
                        List.of(ProbeStep.parse("expect 220")),
                        Optional.of(new ProbeTls(new ProbeTls.Trust.SystemCas(), "", "probe"))));
        return withNonVoters(seed, nodes)
                .checkedBy(seed % 2 == 0 ? new MonitorCheck.None() : probes.get(Math.floorMod(seed, probes.size())));
    }

    /** Returns the same world with a check that no earlier release has. */
    private WorldSettings checkedBy(MonitorCheck check) {
        return new WorldSettings(
                seed,
                nodes,
                members,
                algorithm,
                slots,
                new HealthMonitor(
                        check,
                        monitor.port(),
                        monitor.interval(),
                        monitor.timeout(),
                        monitor.rise(),
                        monitor.fall(),
                        monitor.fastInterval()),
                guards,
                tick,
                electionMin,
                electionMax,
                faults,
                kind == Kind.CONNECTIONS ? kind : Kind.ANYTHING,
                whenEmpty,
                minEligible,
                false,
                load,
                network,
                voters,
                syncMax);
    }

    /** Returns the fixed world of {@link LoadMeasurement}: eight members in two segments, probed every second. */
    static WorldSettings measured(int nodes, int voters) {
        return new WorldSettings(
                1,
                nodes,
                HOSTS_MAX,
                HashAlgoVersion.V2,
                256,
                monitor(Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3),
                guards(Kind.MINORITY_LOST, new SeededRandom(1)),
                Duration.ofMillis(40),
                Duration.ofMillis(300),
                Duration.ofMillis(600),
                Duration.ZERO,
                Kind.MINORITY_LOST,
                new EmptyPolicy.Drop(),
                1,
                false,
                WriteLoad.Target.OTHER_POOL,
                NetworkPlan.DEDICATED_NAT,
                voters,
                Duration.ZERO);
    }

    /** Returns the small world of a {@link FaultCase}: three members, and the default guards. */
    static WorldSettings withLastingFaults(long seed, NetworkPlan network) {
        return new WorldSettings(
                seed,
                3,
                3,
                HashAlgoVersion.V2,
                256,
                monitor(Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3),
                PoolGuards.DEFAULT,
                Duration.ofMillis(90),
                Duration.ofMillis(300),
                Duration.ofMillis(600),
                Duration.ZERO,
                Kind.LASTING_FAULTS,
                new EmptyPolicy.Drop(),
                1,
                false,
                WriteLoad.Target.OTHER_POOL,
                network,
                3,
                Duration.ZERO);
    }

    static HealthMonitor monitor(Duration interval, Duration timeout, int rise, int fall) {
        return new HealthMonitor(
                new MonitorCheck.Http(
                        new HttpProbeRequest(HttpMethod.GET, "/health", HttpHeaders.NONE),
                        ExpectedHttpResponse.SUCCESS,
                        Optional.empty()),
                OptionalInt.empty(),
                interval,
                timeout,
                rise,
                fall,
                HealthMonitor.fastIntervalDefault(interval));
    }

    private static PoolGuards.Flapping flapping(int limit, Duration halfLife) {
        return new PoolGuards.Flapping(limit, limit * 3 / 8, halfLife);
    }

    /** The half-life is short, so that a member that has stopped flapping is back before the world ends. */
    private static PoolGuards guards(Kind kind, SeededRandom dice) {
        var flapping = dice.percent(30)
                ? new PoolGuards.Flapping(0, 0, Duration.ofSeconds(1))
                : flapping((int) dice.between(1_200, 4_000), dice.millis(1_000, 3_000));
        boolean panics = kind == Kind.ANYTHING && dice.percent(10);
        return new PoolGuards(
                kind == Kind.BLIND_MAJORITY || dice.percent(80) ? 50 : 100,
                dice.percent(50) ? 60 : 100,
                panics ? 40 : 0,
                flapping,
                Duration.ofMillis(200),
                Duration.ofSeconds(3));
    }

    /** Returns a world with tunnels: of kind {@link Kind#CONNECTIONS} with overflow for odd seeds, of any kind otherwise. */
    static WorldSettings withTunnels(long seed, int nodes) {
        WorldSettings usual = seed % 2 == 0 ? drawn(seed, nodes) : withConnections(seed, nodes);
        return new WorldSettings(
                usual.seed,
                usual.nodes,
                usual.members,
                usual.algorithm,
                usual.slots,
                usual.monitor,
                usual.guards,
                usual.tick,
                usual.electionMin,
                usual.electionMax,
                usual.faults,
                usual.kind,
                usual.whenEmpty,
                usual.minEligible,
                false,
                usual.load,
                NetworkPlan.drawnWithTunnels(new SeededRandom(seed).fork("tunnels")),
                usual.voters,
                usual.syncMax);
    }
}
