package io.quorumlb.simulation;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.packet.VipClaim;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.simulated.log.LogSettings;
import io.quorumlb.simulated.ovs.Packet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Imitates a faulty core by altering its events and effects. {@link PlantedBug} selects the bug. */
final class BugInjector {

    private static final Duration OLD = Duration.ofSeconds(1);
    private static final int GOOD_SWALLOWED = 2;
    private static final int LISTENER_TABLE = 8;

    /** The per-node state of an injected bug. */
    private static final class Memory {
        private final SortedMap<Integer, Integer> goodInARow = new TreeMap<>();
        private Optional<SortedMap<FlowKey, InstalledFlow>> flows = Optional.empty();
        private final VipBugs vips = new VipBugs();
        private final ForgedVotes forged;

        Memory(ForgedVotes forged) {
            this.forged = forged;
        }
    }

    final SourceNatBugs sourceNat;
    private final World world;
    final PlantedBug planted;
    private final SortedMap<NodeId, Memory> memories = new TreeMap<>();

    BugInjector(World world, PlantedBug planted) {
        this.world = world;
        this.planted = planted;
        this.sourceNat = new SourceNatBugs(planted);
    }

    private Memory memory(SimNode node) {
        return memories.computeIfAbsent(node.id, _ -> new Memory(new ForgedVotes(world, node)));
    }

    /** Returns the events as the core gets them. */
    List<NodeEvent> incoming(SimNode node, List<NodeEvent> events) {
        return switch (planted) {
            case TRUSTS_MEMORY ->
                events.stream().map(event -> remembered(node, event)).toList();
            case COUNTS_NOT_CONSECUTIVELY ->
                events.stream().filter(event -> counts(node, event)).toList();
            case ORDER_OF_A_HASH_SET -> altered(events, state -> AlteredState.reordered(state, node.id));
            case MAJORITY_OF_THE_REACHABLE -> memory(node).forged.with(events);
            case GATEWAYS_STAY_AT_HOME -> altered(events, AlteredState::withGatewaysAtHome);
            case TAKES_VIPS_WITHOUT_QUORUM -> VipBugs.takeOverWithoutLeader(node, events);
            case CONNECTIONS_GO_WITH_SLOTS -> altered(events, AlteredState::withoutHandovers);
            case FAILED_CHECK_IS_DEATH ->
                events.stream()
                        .filter(event -> !(event instanceof NodeEvent.NeighbourUpdates))
                        .map(BugInjector::silent)
                        .toList();
            case IGNORES_BANS -> events.stream().map(BugInjector::accepted).toList();
            case IGNORES_EPOCHS -> altered(events, ConnectionBugs::withOneEpoch);
            case OVERWRITES_PREVIOUS_OWNERS -> altered(events, ConnectionBugs::withLatestPreviousOwners);
            case IGNORES_RETENTION -> altered(events, AlteredState::withoutKeptMembers);
            case BUILDS_ANOTHER_PLANNED_TABLE ->
                node.id.equals(world.nodes().getLast().id) ? altered(events, AlteredState::withAnotherUpgrade) : events;
            default -> events;
        };
    }

    /** Returns a failed probe as if the host had not responded; any other event as it is. */
    private static NodeEvent silent(NodeEvent event) {
        return event instanceof NodeEvent.ProbeFinished(int member, long number, var result) && !result.success()
                ? new NodeEvent.ProbeFinished(member, number, new ProbeResult(false, result.detail(), false))
                : event;
    }

    private static NodeEvent accepted(NodeEvent event) {
        return event instanceof NodeEvent.PathsChecked(var results)
                ? new NodeEvent.PathsChecked(results.stream()
                        .map(result -> result.check().ended(PathCheck.Outcome.ACCEPTED))
                        .toList())
                : event;
    }

    /** Returns the events as if the log had led to another state. */
    private static List<NodeEvent> altered(List<NodeEvent> events, UnaryOperator<ClusterState> change) {
        return events.stream()
                .map(event -> event instanceof NodeEvent.LogAdvanced(long index, ClusterState state)
                        ? new NodeEvent.LogAdvanced(index, change.apply(state))
                        : event)
                .toList();
    }

    /** Returns the effect as it is performed; empty if it is not. */
    Optional<NodeEffect> outgoing(SimNode node, NodeEffect effect) {
        return switch (planted) {
            case TRUSTS_MEMORY -> {
                if (effect instanceof NodeEffect.ChangeSwitch(FlowDelta delta)) {
                    memory(node).flows.ifPresent(flows -> {
                        delta.delete().forEach(flows::remove);
                        delta.add().forEach(flow -> flows.put(flow.key(), new InstalledFlow(flow, 0, 0)));
                    });
                }
                yield Optional.of(effect);
            }
            case FORGETS_AGE_WHEN_RELAYING ->
                Optional.of(beats(effect, beat -> beat.owner().equals(node.id) ? beat : renewed(beat, 0)));
            case COUNTS_STALE_OBSERVATIONS ->
                Optional.of(beats(
                        effect,
                        beat -> beat.owner().equals(node.id) || beat.age().compareTo(OLD) < 0
                                ? beat
                                : renewed(beat, 1)));
            case FORGETS_INCARNATIONS -> Optional.of(inOneLife(effect));
            case NUMBERS_BY_CLOCK ->
                Optional.of(
                        effect instanceof NodeEffect.Propose(Command.CommitGeneration command)
                                ? new NodeEffect.Propose(AlteredState.numbered(
                                        command, node.now().nanos() / 1_000_000_000))
                                : effect);
            case INSTALLS_BEFORE_COMMIT -> {
                if (effect instanceof NodeEffect.Propose(Command.CommitGeneration command)) {
                    ClusterState next =
                            StateMachine.apply(node.state().cluster(), command).state();
                    node.deliver(
                            node.life(), new NodeEvent.LogAdvanced(node.state().appliedIndex(), next));
                }
                yield Optional.of(effect);
            }
            case NO_BARRIER_AFTER_A_PAUSE -> {
                if (effect instanceof NodeEffect.ReadBarrier) {
                    node.deliver(node.life(), new NodeEvent.BarrierFinished(true));
                    yield Optional.empty();
                }
                yield Optional.of(effect);
            }
            case WATCHES_NO_GATEWAYS -> Optional.of(VipBugs.withoutGatewayPolls(node, effect));
            case SENDS_NO_VIP_CLAIMS -> Optional.of(VipBugs.withoutFrames(effect, VipClaim.class::isInstance));
            case ANNOUNCES_VIPS_ONCE -> Optional.of(memory(node).vips.withoutRepeatedAnnouncements(node, effect));
            case VIPS_FAIL_BACK -> {
                VipBugs.failBackWithGateways(node, effect);
                yield Optional.of(effect);
            }
            case ENDS_HANDOVERS_BY_TIMER -> {
                ConnectionBugs.endHandoversByTimer(world, node, effect);
                yield Optional.of(effect);
            }
            case SKIPS_TABLE_TRANSFER -> {
                if (effect instanceof NodeEffect.PullTable pull) {
                    node.deliver(node.life(), new NodeEvent.TableTransferred(pull.number(), 0, true));
                    yield Optional.empty();
                }
                yield Optional.of(effect);
            }
            case SKIPS_FENCE_WAIT -> {
                node.state().planning().pools().values().stream()
                        .flatMap(history -> history.planned().stream())
                        .forEach(planned -> {
                            if (planned.plan() instanceof Plan.Commit commit && effect instanceof NodeEffect.Gossip) {
                                var _ = node.log().propose(commit.command());
                            }
                        });
                yield Optional.of(effect);
            }
            case SENDS_NO_ECHOES -> Optional.of(effect).filter(_ -> !(effect instanceof NodeEffect.SendEchoes));
            case HOLDS_NEVER_END ->
                effect instanceof NodeEffect.Propose(Command.AdvanceClock _) ? Optional.empty() : Optional.of(effect);
            default -> Optional.of(effect);
        };
    }

    /** Returns what a node reads from its BIRD. */
    RouteExports exports(RouteExports actual) {
        return switch (planted) {
            case IGNORES_BGP_SESSIONS -> RouteExports.all(actual.offered());
            case MISSES_EXPORTS -> RouteExports.NONE;
            default -> actual;
        };
    }

    /** Returns the revision that a wait compares with the nodes' reports. */
    long awaited(long revision) {
        return planted == PlantedBug.WAITS_FOR_GENERATION_ONLY ? 1 : revision;
    }

    /** Returns the feature level that a node says it knows. */
    int advertised(int known) {
        return planted == PlantedBug.OLD_VERSIONS_PASS_FOR_NEW ? FeatureLevel.known() : known;
    }

    /** Returns what the operator is told of a write. */
    ProposeOutcome reported(ProposeOutcome outcome) {
        return planted == PlantedBug.UNKNOWN_IS_DONE && outcome instanceof ProposeOutcome.Unknown
                ? new ProposeOutcome.Committed(
                        new Outcome.Done(0, world.latest().revision() + 1))
                : outcome;
    }

    /** Returns true if the copy of a connection reaches its receiver. */
    boolean delivers(Packet copy) {
        return planted != PlantedBug.DROPS_COPIES || copy.get(Field.NSH_SI) != CopyKind.OPEN.code();
    }

    boolean sweeps() {
        return planted != PlantedBug.NEVER_SWEEPS;
    }

    /** Returns what a switch makes of a bundle. */
    FlowDelta bundle(FlowDelta delta) {
        if (planted == PlantedBug.OPENS_WITHOUT_NEED) {
            return new FlowDelta(
                    delta.putGroups(),
                    delta.add().stream().map(BugInjector::opened).toList(),
                    delta.delete(),
                    delta.deleteGroups());
        }
        return planted == PlantedBug.HALF_A_BUNDLE && delta.add().size() > 2
                ? new FlowDelta(
                        delta.putGroups(),
                        delta.add().subList(0, delta.add().size() / 2),
                        delta.delete(),
                        delta.deleteGroups())
                : delta;
    }

    /** Returns a listener's row that leads to the slots of all enabled members; any other flow as it is. */
    private static Flow opened(Flow flow) {
        if (flow.key().table() != LISTENER_TABLE) {
            return flow;
        }
        List<Instruction> instructions = flow.instructions().stream()
                .map(instruction -> instruction instanceof Instruction.ApplyActions(var actions)
                        ? new Instruction.ApplyActions(actions.stream()
                                .map(action -> action instanceof Action.SetField set && set.field() == Field.REG0
                                        ? new Action.SetField(Field.REG0, set.value() | SwitchChecks.FAIL_OPEN)
                                        : action)
                                .toList())
                        : instruction)
                .toList();
        return new Flow(flow.key(), flow.cookie(), instructions);
    }

    LogSettings logSettings(LogSettings settings) {
        if (planted == PlantedBug.ACKNOWLEDGES_BEFORE_SYNC) {
            return settings.withWaitsForSync(false);
        }
        return planted == PlantedBug.LOG_WITHOUT_MAJORITY
                ? settings.withQuorum(voters -> Math.max(1, voters / 2))
                : settings;
    }

    ApplyResult apply(ClusterState state, Command command) {
        if (planted == PlantedBug.NUMBERS_BY_CLOCK && command instanceof Command.CommitGeneration commit) {
            long current = state.generationNumber(commit.poolId());
            if (commit.number() > current) {
                ApplyResult applied = StateMachine.apply(state, AlteredState.numbered(commit, current + 1));
                return new ApplyResult(
                        AlteredState.withLastNumber(applied.state(), commit.poolId(), commit.number()),
                        applied.outcome());
            }
        }
        boolean forgets = planted == PlantedBug.FORGETS_REQUESTS;
        return forgets && command instanceof Command.Requested(var _, Command requested)
                ? StateMachine.apply(state, requested)
                : StateMachine.apply(state, command);
    }

    private static NodeEffect beats(NodeEffect effect, UnaryOperator<Heartbeat> change) {
        return effect instanceof NodeEffect.Gossip(NodeId to, var message)
                ? new NodeEffect.Gossip(
                        to,
                        new GossipMessage(
                                message.heartbeats().stream().map(change).toList(),
                                message.deltas(),
                                message.held(),
                                message.requested()))
                : effect;
    }

    /** Returns the beat as if it had been made now. */
    private static Heartbeat renewed(Heartbeat beat, long later) {
        return new Heartbeat(
                beat.owner(),
                beat.incarnation(),
                beat.sequence() + later,
                beat.version(),
                Duration.ZERO,
                beat.bounds(),
                beat.peers(),
                beat.readBackAge(),
                beat.next(),
                beat.extra());
    }

    private static NodeEffect inOneLife(NodeEffect effect) {
        if (!(effect instanceof NodeEffect.Gossip(NodeId to, var message))) {
            return effect;
        }
        return new NodeEffect.Gossip(
                to,
                new GossipMessage(
                        message.heartbeats().stream()
                                .map(beat -> new Heartbeat(
                                        beat.owner(),
                                        1,
                                        beat.sequence(),
                                        beat.version(),
                                        beat.age(),
                                        beat.bounds(),
                                        beat.peers(),
                                        beat.readBackAge(),
                                        beat.next(),
                                        beat.extra()))
                                .toList(),
                        message.deltas().stream()
                                .map(delta -> new RecordDelta(
                                        delta.owner(),
                                        1,
                                        delta.base(),
                                        delta.version(),
                                        delta.finalVersion(),
                                        delta.entries()))
                                .toList(),
                        message.held().stream().map(BugInjector::inOneLife).toList(),
                        message.requested().stream().map(BugInjector::inOneLife).toList()));
    }

    private static RecordVersion inOneLife(RecordVersion stamp) {
        return new RecordVersion(stamp.owner(), Math.min(1, stamp.incarnation()), stamp.version());
    }

    private NodeEvent remembered(SimNode node, NodeEvent event) {
        if (event instanceof NodeEvent.PoolsRead(SortedSet<Integer> pools, SwitchSnapshot part, long flowMods)) {
            FlowMap<InstalledFlow> old = memory(node)
                    .flows
                    .map(FlowMap::of)
                    .orElse(part.own().sorted())
                    .filtered(held -> pools.contains(Cookie.pool(held.flow().cookie())));
            return new NodeEvent.PoolsRead(
                    pools, new SwitchSnapshot(old, part.foreign(), part.ports(), part.groups()), flowMods);
        }
        if (!(event instanceof NodeEvent.SwitchRead(SwitchSnapshot snapshot, long flowMods))) {
            return event;
        }
        Memory memory = memory(node);
        if (memory.flows.isEmpty()) {
            memory.flows = Optional.of(new TreeMap<>(snapshot.own()));
        }
        return new NodeEvent.SwitchRead(
                new SwitchSnapshot(
                        FlowMap.of(memory.flows.get()), snapshot.foreign(), snapshot.ports(), snapshot.groups()),
                flowMods);
    }

    private boolean counts(SimNode node, NodeEvent event) {
        if (!(event instanceof NodeEvent.ProbeFinished(int member, long _, var result))) {
            return true;
        }
        SortedMap<Integer, Integer> good = memory(node).goodInARow;
        if (!result.success()) {
            good.put(member, 0);
            return true;
        }
        return good.merge(member, 1, Integer::sum) > GOOD_SWALLOWED;
    }
}
