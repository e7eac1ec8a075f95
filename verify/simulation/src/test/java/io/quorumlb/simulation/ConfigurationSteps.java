package io.quorumlb.simulation;

import static io.quorumlb.simulation.Parameter.FORWARDER;
import static io.quorumlb.simulation.Parameter.HOST;
import static io.quorumlb.simulation.Parameter.LISTENER;
import static io.quorumlb.simulation.Parameter.POOL;
import static io.quorumlb.simulation.StepKind.Type.EVENT;
import static io.quorumlb.simulation.StepKind.Type.STATE;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** The changes of pools, listeners, segments and DNS records. */
final class ConfigurationSteps {
    static final Parameter CONNECTIONS = Parameter.of("connections", List.of(0, 3, 8));
    private static final Parameter RATE = Parameter.of("rate", List.of(0, 1000));
    private static final Parameter MODE = new Parameter(
            "mode", world -> world.network().modes().stream().map(Names::of).toList());
    private static final Parameter SLOT_FUNCTION = new Parameter(
            "function",
            world -> Stream.of(SlotFunction.values())
                    .filter(function -> function != SlotFunction.PACKET_MARK || world.has(Trait.PACKET_MARK))
                    .map(Names::of)
                    .toList());

    static final List<StepKind> ALL = List.of(
            write(
                            "table",
                            step -> new Command.PreparePoolUpgrade(
                                    step.word(0), step.constant(1, HashAlgoVersion.class), step.number(2)),
                            POOL,
                            Parameter.of("version", List.of(HashAlgoVersion.values())),
                            Parameter.of("slots", List.of(WorldSettings.SLOTS, 2 * WorldSettings.SLOTS)))
                    .times(2),
            write(
                    "slot-function",
                    step -> new Command.SetSlotFunction(step.constant(0, SlotFunction.class)),
                    SLOT_FUNCTION),
            write(
                    "on-failure",
                    step -> new Command.UpdatePool(
                            step.word(0), PoolFields.ON_FAILURE.to(step.constant(1, OnFailure.class))),
                    POOL,
                    Parameter.of("action", List.of(OnFailure.values()))),
            write(
                            "mode",
                            step -> new Command.UpdatePool(
                                    step.word(0), PoolFields.FORWARDING.to(step.constant(1, Forwarding.class))),
                            POOL,
                            MODE)
                    .with(Trait.MODE_CHANGES)
                    .times(6),
            write(
                            "lease",
                            step -> new Command.UpdatePool(
                                    SimTopology.POOL, PoolFields.LEASE.to(Duration.ofSeconds(step.number(0)))),
                            Parameter.of("seconds", List.of(3, 4, 9)))
                    .with(Trait.SINGLE_PRIMARY)
                    .times(4),
            write(
                            "balance",
                            ConfigurationSteps::balance,
                            Parameter.of("method", List.of(BalanceMethod.values())),
                            CONNECTIONS)
                    .with(Trait.LEAST_CONNECTIONS)
                    .times(6),
            write("source-addresses", ConfigurationSteps::otherSources),
            EVENT.of("override-guard", step -> step.world.operators.overrideHeldChanges())
                    .with(Trait.GUARDS)
                    .times(2),
            // A client's affinity belongs to one pool and one hash.
            write("switch-pool", ConfigurationSteps::switchPool, LISTENER)
                    .with(Trait.SPARE_POOL)
                    .without(Trait.AFFINITY)
                    .times(6),
            ofListener(
                            "fallback",
                            (step, it) -> it.withWhenEmpty(new EmptyPolicy.FallbackPool(otherPool(step))),
                            LISTENER)
                    .with(Trait.SPARE_POOL)
                    .without(Trait.AFFINITY)
                    .times(4),
            ofListener(
                            "hash",
                            (step, it) -> it.withHash(step.constant(1, HashFields.class)),
                            LISTENER,
                            Parameter.of("fields", List.of(HashFields.values())))
                    .without(Trait.AFFINITY),
            ofListener(
                            "udp-affinity",
                            (step, it) -> it.withAffinity(step.constant(1, Affinity.class)),
                            Parameter.of("listener", List.of(SimTopology.UDP_LISTENER)),
                            Parameter.of("affinity", List.of(Affinity.values())))
                    .with(Trait.UDP)
                    .without(Trait.AFFINITY),
            ofListener(
                    "when-empty",
                    (step, it) -> it.withWhenEmpty(policy(step.word(1))),
                    LISTENER,
                    Parameter.of("policy", List.of("drop", "reject", "fail-open"))),
            ofListener(
                    "rate-limits",
                    (step, it) -> it.withConnectionRate(step.number(1)).withClientConnectionRate(step.number(2)),
                    LISTENER,
                    RATE,
                    RATE),
            ofListener("prefer", (step, it) -> it.withPreferredNodes(step.ids(1)), LISTENER, FORWARDER)
                    .where(world -> world.network().ownedVip()),
            EVENT.of("dns-record", step -> DnsMembers.toggleRecord(step.world, step.host(0), step.dice), HOST)
                    .with(Trait.DNS_MEMBERS)
                    .times(20),
            STATE.of(
                            "dns-server",
                            ConfigurationSteps::impairDns,
                            Parameter.of("mode", List.of(SimDns.Mode.ROTATING, SimDns.Mode.FAILING)))
                    .with(Trait.DNS_MEMBERS)
                    .times(8),
            ofApi(EVENT.of(
                            "api",
                            step -> step.world.api().call(step, step.word(0)),
                            Parameter.of(
                                    "rpc",
                                    WriteRpcs.ALL.stream()
                                            .map(method -> method.getName())
                                            .toList())))
                    .times(2),
            ofApi(EVENT.of(
                    "service",
                    step -> step.world.api().call(step, step.word(0)),
                    Parameter.of("rpc", List.of("CreateService", "UpdateService", "DeleteService")))),
            ofApi(EVENT.of(
                    "api-burst",
                    step -> step.world.api().burst(step, step.number(0)),
                    Parameter.of("calls", List.of(10, 30, 100)))));

    private ConfigurationSteps() {}

    private static StepKind write(String name, Function<RunningStep, Command> command, Parameter... parameters) {
        return EVENT.of(name, step -> step.write(command.apply(step)), parameters);
    }

    private static StepKind ofListener(
            String name, BiFunction<RunningStep, Listener, Listener> change, Parameter... parameters) {
        return write(
                name, step -> new Command.SetListener(ownPool(step), change.apply(step, listener(step))), parameters);
    }

    /** The drawn requests replace the monitor by one that probes, and add a node {@link WriteRequests#SPARE_NODE}. */
    private static StepKind ofApi(StepKind kind) {
        return kind.without(Trait.NO_PROBES)
                .without(Trait.DNS_MEMBERS)
                .where(world -> world.nodes() <= WorldSettings.VOTERS_MAX);
    }

    private static Listener listener(RunningStep step) {
        return step.world.latest().model().listener(step.word(0)).orElseThrow();
    }

    private static String ownPool(RunningStep step) {
        return step.world
                .latest()
                .model()
                .pools()
                .find(listener(step).poolId())
                .orElseThrow()
                .name();
    }

    private static String otherPool(RunningStep step) {
        return ownPool(step).equals(SimTopology.POOL) ? SimTopology.SPARE_POOL : SimTopology.POOL;
    }

    private static Command switchPool(RunningStep step) {
        Listener listener = listener(step);
        return new Command.SetListener(
                otherPool(step),
                listener.fallback().isPresent()
                        ? listener.withWhenEmpty(new EmptyPolicy.FallbackPool(ownPool(step)))
                        : listener);
    }

    private static EmptyPolicy policy(String name) {
        return switch (name) {
            case "drop" -> new EmptyPolicy.Drop();
            case "reject" -> new EmptyPolicy.Reject();
            default -> new EmptyPolicy.FailOpen();
        };
    }

    private static Command balance(RunningStep step) {
        return new Command.UpdatePool(
                SimTopology.POOL,
                PoolFields.BALANCE
                        .to(step.constant(0, BalanceMethod.class))
                        .and(PoolFields.MEMBER_MAX_CONNECTIONS.to(step.number(1))));
    }

    /** Gives each of the first nodes up to two additional source addresses. An address may move to another node. */
    private static Command otherSources(RunningStep step) {
        Segment segment = step.world
                .latest()
                .model()
                .segment(step.dice.pick(step.world.topology.segments()))
                .orElseThrow();
        SortedMap<NodeId, SortedSet<IpAddress>> sources = new TreeMap<>();
        int host = 200;
        for (SimNode node : step.world.forwarders().stream().limit(15).toList()) {
            for (int count = step.dice.below(3); count > 0; count--) {
                sources.computeIfAbsent(node.id, _ -> new TreeSet<>()).add(SimTopology.address(segment.name(), host++));
            }
        }
        return new Command.SetSegmentGateways(
                segment.withNetworks(List.of(segment.networks().getFirst().withSourceAddresses(sources))));
    }

    private static void impairDns(RunningStep step) {
        step.world.dns.mode = step.constant(0, SimDns.Mode.class);
        step.atEnd(() -> step.world.dns.mode = SimDns.Mode.COMPLETE);
    }
}
