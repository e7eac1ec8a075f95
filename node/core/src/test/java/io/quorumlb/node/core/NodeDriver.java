package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.webhook.DeliveryResult;
import io.quorumlb.consensus.wire.StateDigest;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.health.state.VipResults;
import io.quorumlb.node.core.install.RebuildAudit;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.network.state.SharedLinkView;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.state.CommittedDigest;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.Step;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.webhook.StatusEvents;
import io.quorumlb.ovs.packet.NeighbourEntry;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.packet.PathCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Runs one real core against an in-memory switch, kernel and Raft log. The results of effects arrive with the next
 * step. An effect of a muted kind is recorded and gets no result.
 */
public final class NodeDriver {
    final NodeId self;
    final FakeSwitch ovs;

    /** Members that answer this node's probes. */
    public final SortedSet<Integer> answering = new TreeSet<>(List.of(1, 2, 3, 4));

    /** Kinds of effects that are not performed. */
    final Set<Class<? extends NodeEffect>> muted = new HashSet<>();

    /** What the kernel says. */
    NetworkView network;

    /** Stations that answer questions for an address, in the order of their answers; nobody answers for others. */
    final SortedMap<IpAddress, List<MacAddress>> hosts = ClusterFixture.respondingHosts();

    /** Takes what this node sends to its peers. */
    public BiConsumer<NodeId, GossipMessage> gossip = (_, _) -> {};

    /** Members that take this node's probes and never answer: they fail at the timeout. */
    final SortedSet<Integer> silent = new TreeSet<>();

    /** Members whose host responds while their check times out. */
    final SortedSet<Integer> stalled = new TreeSet<>();

    /** The VIPs at which a member refuses this node's probes. */
    final SortedMap<Integer, Set<IpAddress>> unboundVips = new TreeMap<>();

    /** The weights that members report to this node's probes. */
    final SortedMap<Integer, OptionalInt> weights = new TreeMap<>();

    /** How long a probe of a member takes that answers; none is at once. */
    final SortedMap<Integer, Duration> latency = new TreeMap<>();

    /** Says whose data paths answer this node. */
    Predicate<NodeId> pathAnswers = _ -> true;

    /** What keeps this node from asking anybody; empty if nothing does. */
    Optional<String> error = Optional.empty();

    /** Returns the result of a transfer of a peer's connection table. */
    Function<NodeEffect.PullTable, NodeEvent> transfers =
            pull -> new NodeEvent.TableTransferred(pull.number(), 0, pull.overrides());

    /** Returns the result of a webhook delivery; empty if the receiver hangs. */
    Function<NodeEffect.SendWebhook, Optional<NodeEvent>> receiver =
            send -> Optional.of(send.finished(DeliveryResult.of(200)));

    /** Returns the result of a path check. */
    Function<PathCheck, PathCheck.Result> paths =
            check -> new PathCheck.Result(check, PathCheck.Outcome.ACCEPTED, 1500);

    /** Returns the result of an echo round; empty after a local error. */
    Function<NodeEffect.SendEchoes, Optional<NodeEvent>> echoes = _ -> Optional.empty();

    /** True while the process stands still. */
    boolean frozen;

    /** True if the test injects defects; otherwise a contained exception fails it. */
    boolean expectsDefects;

    private record Timed(MonotonicTime at, NodeEffect effect) {}

    private record Later(MonotonicTime at, NodeEvent event) {}

    private final List<Later> later = new ArrayList<>();

    /** With more pools, a full computation after each step would dominate tests and benchmarks. */
    private static final int CHECKED_POOLS_MAX = 30;

    private final FakeLog log;
    private final List<NodeEvent> inbox = new ArrayList<>();
    private List<NodeEvent> events = List.of();
    private final List<Timed> effects = new ArrayList<>();
    private NodeState state;
    private long flowModsSent;

    public NodeDriver(NodeId self, long incarnation, FakeSwitch ovs, FakeLog log, MonotonicTime now) {
        this.self = self;
        this.ovs = ovs;
        this.log = log;
        this.network = ClusterFixture.network(self);
        this.state = NodeState.initial(ClusterFixture.settings(self, incarnation), now);
        log.join(self, inbox::add);
    }

    /** A node of a cluster with other voters. */
    public NodeDriver(NodeSettings settings, FakeSwitch ovs, FakeLog log, MonotonicTime now) {
        this.self = settings.self();
        this.ovs = ovs;
        this.log = log;
        this.network = ClusterFixture.network(self);
        this.state = NodeState.initial(settings, now);
        log.join(self, inbox::add);
    }

    /** Returns a node that is as far, with a switch of its own. */
    NodeDriver copy(FakeLog itsLog, MonotonicTime now) {
        var copy = new NodeDriver(state.settings(), ovs.copy(), itsLog, now);
        copy.state = state;
        copy.flowModsSent = flowModsSent;
        copy.network = network;
        copy.answering.clear();
        copy.answering.addAll(answering);
        copy.later.addAll(later);
        // What a log tells somebody new is known.
        copy.inbox.clear();
        copy.inbox.addAll(inbox);
        return copy;
    }

    public NodeState state() {
        return state;
    }

    /** Alters the state, as a bug would. */
    void corrupt(Consumer<StepContext> bug) {
        var step = new StepContext(state, state.steppedAt());
        bug.accept(step);
        state = step.state();
        expectsDefects = true;
    }

    public void deliver(NodeEvent event) {
        inbox.add(event);
    }

    /** Takes one step, if the process runs. */
    public void step(MonotonicTime now) {
        if (!frozen) {
            prepare(now);
            finish(compute(now), now);
        }
    }

    /** Takes a step only if the node's loop would: for an event, or at its deadline. */
    void stepIfDue(MonotonicTime now) {
        if (frozen) {
            return;
        }
        prepare(now);
        if (!now.reached(state.schedule().wakeAt())
                && events.stream()
                        .allMatch(event -> event instanceof NodeEvent.Deferred || NodeCore.canWait(state, event))) {
            events.forEach(event ->
                    inbox.add(event instanceof NodeEvent.Deferred ? event : new NodeEvent.Deferred(now, event)));
        } else {
            // Only a paused process misses its deadline.
            Duration paused = now.since(now.min(state.schedule().wakeAt()));
            finish(NodeCore.step(state, events, now, paused, now.since(state.steppedAt())), now);
        }
    }

    /** Takes what has come in. */
    public void prepare(MonotonicTime now) {
        later.removeIf(event -> now.reached(event.at()) && inbox.add(event.event()));
        events = List.copyOf(inbox);
        inbox.clear();
    }

    /** Returns the step that what has come in leads to; changes nothing. */
    public Step compute(MonotonicTime now) {
        return NodeCore.step(state, events, now);
    }

    public void finish(Step step, MonotonicTime now) {
        VerifiedFlowChecks.check(state.datapath(), step.state().datapath());
        boolean heartbeat =
                !state.gossip().nextHeartbeat().equals(step.state().gossip().nextHeartbeat());
        state = step.state();
        // Containment must not hide an exception from a test.
        if (!expectsDefects && !state.defectsInEffect().isEmpty()) {
            throw new AssertionError(self + " contained " + state.defectsInEffect());
        }
        if (!expectsDefects && state.cluster().model().pools().size() <= CHECKED_POOLS_MAX) {
            IncrementalChecks.checkReports(state);
            if (heartbeat) {
                IncrementalChecks.checkPlans(state);
            }
        }
        step.effects().forEach(effect -> {
            effects.add(new Timed(now, effect));
            if (!muted.contains(effect.getClass())) {
                perform(effect, now);
            }
        });
    }

    private void perform(NodeEffect effect, MonotonicTime now) {
        switch (effect) {
            case NodeEffect.Probe(ProbeTarget target) -> probe(target, now);
            case NodeEffect.Gossip(var to, var message) -> gossip.accept(to, message);
            case NodeEffect.Propose(var command) -> {
                var outcome = log.propose(self, command);
                deliver(new NodeEvent.ProposalFinished(command, outcome));
            }
            case NodeEffect.WriteLease write -> deliver(new NodeEvent.LeaseWritten(write.number(), ""));
            case NodeEffect.ConfirmLease(long number) ->
                deliver(new NodeEvent.LeaseConfirmed(number, log.barrier(self)));
            case NodeEffect.ReadBarrier _ -> deliver(new NodeEvent.BarrierFinished(log.barrier(self)));
            case NodeEffect.TransferLeadership(var to, String _) -> log.handOver(self, to);
            case NodeEffect.ReadSwitch _ -> deliver(ovs.readBack(flowModsSent));
            case NodeEffect.ReadPools(var pools) -> deliver(ovs.readBack(pools, flowModsSent));
            case NodeEffect.ChangeSwitch(var delta) -> {
                flowModsSent += delta.size();
                deliver(ovs.change(delta));
            }
            case NodeEffect.ComputeStateDigest(long index, var committed) ->
                deliver(new NodeEvent.StateDigestComputed(new CommittedDigest(index, StateDigest.of(committed))));
            case NodeEffect.SendWebhook send -> receiver.apply(send).ifPresent(this::deliver);
            case NodeEffect.ObserveStatus(var observed) -> deliver(StatusEvents.observe(observed));
            case NodeEffect.RebuildFlows(var audited) ->
                RebuildAudit.compare(audited).ifPresent(difference -> {
                    assertTrue(expectsDefects, difference::toString);
                    deliver(difference);
                });
            case NodeEffect.PullTable pull -> deliver(transfers.apply(pull));
            case NodeEffect.TakeFingerprint(long number, var _, var _) ->
                deliver(new NodeEvent.FingerprintTaken(number, ovs.fingerprint));
            case NodeEffect.SendFrames _, NodeEffect.ResolveName _, NodeEffect.ConnectNodes _ -> {
                // Kept with the others.
            }
            case NodeEffect.CheckPaths(var _, var checks) ->
                deliver(new NodeEvent.PathsChecked(checks.stream().map(paths).toList()));
            case NodeEffect.SendRoutedEchoes _,
                    NodeEffect.RespondProvisionally _,
                    NodeEffect.RecordLeaderContact _,
                    NodeEffect.ForgetLeaderContact _ -> {
                // The simulation has the router that a takeover needs.
            }
            case NodeEffect.SendEchoes round -> echoes.apply(round).ifPresent(this::deliver);
            case NodeEffect.ProbePeerPath _
            when error.isPresent() -> deliver(new NodeEvent.PeerProbeNotSent(error.get()));
            case NodeEffect.ProbePeerPath(var node, var _, var _, var _, var timeout) ->
                later.add(new Later(
                        now.plus(pathAnswers.test(node) ? Duration.ofMillis(2) : timeout),
                        new NodeEvent.PeerPathProbed(node, pathAnswers.test(node))));
            case NodeEffect.ReadNetwork _ -> deliver(new NodeEvent.NetworkRead(network));
            case NodeEffect.ResolveNeighbours(var questions)
            when error.isPresent() -> deliver(new NodeEvent.NeighbourRequestsNotSent(questions));
            case NodeEffect.ResolveNeighbours(var questions) -> ask(questions);
            case NodeEffect.CorrectNeighbour(var entries) -> entries.forEach(this::write);
            case NodeEffect.JoinGroups(String name, var groups) -> join(name, groups);
            case NodeEffect.RedirectAddresses(String name, var addresses, var local) -> {
                sharedLink(name, link -> new SharedLinkView(addresses, true, "", "", link.hostAddresses(), local, ""));
                deliver(new NodeEvent.NetworkRead(network));
            }
            case NodeEffect.Announce _ -> deliver(new NodeEvent.AnnouncementRead(true, ""));
            case NodeEffect.KeepAnnounced _, NodeEffect.RestoreAnnounced _ ->
                deliver(new NodeEvent.AnnouncementRead(true, ""));
            case NodeEffect.Withdraw _ -> deliver(new NodeEvent.AnnouncementRead(false, ""));
            case NodeEffect.LogEvent _ -> {
                // Kept with the others.
            }
        }
    }

    private void write(NeighbourEntry entry) {
        boolean renewal = entry.lifetime() == NeighbourEntry.Lifetime.RENEWED;
        neighbours(
                entry.interfaceName(),
                macs -> macs.merge(entry.address(), entry.mac(), (old, mac) -> renewal ? old : mac));
    }

    private void ask(List<NeighbourRequest> questions) {
        List<NeighbourUpdate> answers = new ArrayList<>();
        for (NeighbourRequest question : questions) {
            for (MacAddress mac : hosts.getOrDefault(question.target(), List.of())) {
                answers.add(new NeighbourUpdate(
                        question.interfaceName(), question.target(), mac, NeighbourUpdate.Origin.NETWORK));
            }
        }
        if (!answers.isEmpty()) {
            deliver(new NodeEvent.NeighbourUpdates(answers));
        }
    }

    private ProbeResult atVips(ProbeTarget target, ProbeResult success) {
        Set<IpAddress> unbound = unboundVips.getOrDefault(target.memberId(), Set.of());
        List<ProbeAttempt<ProbeResult>> attempts = target.vips().stream()
                .<ProbeAttempt<ProbeResult>>map(vip -> new ProbeAttempt.Sent<>(
                        unbound.contains(vip.address()) ? new ProbeResult(false, "connection refused") : success))
                .toList();
        if (VipResults.combine(target.vips(), attempts) instanceof ProbeAttempt.Sent<ProbeResult>(var result)) {
            return result;
        }
        throw new AssertionError("every probe was sent");
    }

    private void probe(ProbeTarget target, MonotonicTime now) {
        int member = target.memberId();
        if (error.isPresent()) {
            deliver(new NodeEvent.ProbeNotSent(member, target.number(), error.get()));
            return;
        }
        boolean answers = answering.contains(member) && !silent.contains(member);
        var event = new NodeEvent.ProbeFinished(
                member,
                target.number(),
                stalled.contains(member)
                        ? ProbeResult.timeout("timeout", true)
                        : new ProbeResult(
                                        answers,
                                        silent.contains(member) ? "timeout" : "probe",
                                        !silent.contains(member))
                                .withReportedWeight(weights.getOrDefault(member, OptionalInt.empty())));
        if (answers && !target.vips().isEmpty()) {
            event = new NodeEvent.ProbeFinished(member, target.number(), atVips(target, event.result()));
        }
        Duration takes =
                silent.contains(member) ? target.monitor().timeout() : latency.getOrDefault(member, Duration.ZERO);
        if (takes.isZero()) {
            deliver(event);
        } else {
            later.add(new Later(now.plus(takes), event));
        }
    }

    private void join(String name, SortedSet<Ipv6Address> groups) {
        var interfaces = new TreeMap<>(network.interfaces());
        interfaces.computeIfPresent(name, (_, own) -> new InterfaceAddress(own.addresses(), own.mac(), groups));
        network = new NetworkView(interfaces, network.neighbours()).withSharedLinks(network.sharedLinks());
    }

    /** Makes the kernel forget the groups of an interface, as it does when the switch makes the interface anew. */
    void leaveGroups(String name) {
        join(name, new TreeSet<>());
    }

    /** Returns the effects of a kind since the last {@link #forget()}. */
    public <T extends NodeEffect> List<T> wanted(Class<T> kind) {
        return effects.stream()
                .map(Timed::effect)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    /** Returns when probes of the member were started since the last {@link #forget()}. */
    List<MonotonicTime> probesOf(int member) {
        return effects.stream()
                .filter(timed ->
                        timed.effect() instanceof NodeEffect.Probe(ProbeTarget target) && target.memberId() == member)
                .map(Timed::at)
                .toList();
    }

    /** Gives an interface a second address. */
    void addAddress(String name, IpAddress address) {
        var interfaces = new TreeMap<>(network.interfaces());
        interfaces.computeIfPresent(
                name, (_, own) -> new InterfaceAddress(new TreeSet<>(List.of(own.primary(), address)), own.mac()));
        network = new NetworkView(interfaces, network.neighbours());
    }

    /** Returns everything said since the last {@link #forget()} that contains the text. */
    public List<String> logged(String text) {
        return wanted(NodeEffect.LogEvent.class).stream()
                .map(NodeEffect.LogEvent::message)
                .filter(message -> message.contains(text))
                .toList();
    }

    public void forget() {
        effects.clear();
    }

    /** Returns what the node reports of pool web. */
    PoolReport web() {
        return ReportBuilder.report(state, state.steppedAt()).pools().getFirst();
    }

    public NodeReport report() {
        return ReportBuilder.report(state, state.steppedAt());
    }

    /** Makes the kernel forget or learn neighbours on an interface. */
    void neighbours(String interfaceName, Consumer<SortedMap<IpAddress, MacAddress>> change) {
        var all = new TreeMap<>(network.neighbours());
        var macs = new TreeMap<>(all.getOrDefault(interfaceName, new TreeMap<>()));
        change.accept(macs);
        all.put(interfaceName, macs);
        network = new NetworkView(network.interfaces(), all)
                .withSharedLinks(network.sharedLinks())
                .withHostRoutes(network.hostRoutes());
    }

    /** Changes the kernel's tc filters of a shared interface. */
    void sharedLink(String interfaceName, UnaryOperator<SharedLinkView> change) {
        var links = new TreeMap<>(network.sharedLinks());
        links.computeIfPresent(interfaceName, (_, link) -> change.apply(link));
        network = network.withSharedLinks(links);
    }
}
