package io.quorumlb.simulation;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.StateDigest;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.health.state.VipResults;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.network.state.SharedLinkView;
import io.quorumlb.node.core.report.state.CommittedDigest;
import io.quorumlb.node.core.state.ClusterMembership;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.webhook.StatusEvents;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Performs the core's effects in the simulated world. It is the only class that knows every event and effect. */
final class SimEffectPerformer {

    private static final Set<Class<? extends NodeEffect>> WITNESS_EFFECTS = Set.of(
            NodeEffect.Probe.class,
            NodeEffect.Gossip.class,
            NodeEffect.Propose.class,
            NodeEffect.ReadBarrier.class,
            NodeEffect.TransferLeadership.class,
            NodeEffect.ComputeStateDigest.class,
            NodeEffect.SendWebhook.class,
            NodeEffect.ObserveStatus.class,
            NodeEffect.ResolveName.class,
            NodeEffect.ConnectNodes.class,
            NodeEffect.ReadNetwork.class,
            NodeEffect.LogEvent.class);

    private final World world;
    private final SimNode node;
    private final SeededRandom dice;

    SimEffectPerformer(World world, SimNode node, SeededRandom dice) {
        this.world = world;
        this.node = node;
        this.dice = dice;
    }

    static NodeSettings settings(World world, NodeId self, long incarnation, int featureLevel) {
        SimTopology topology = world.topology;
        // The configuration of a node that joined later names the founders and itself.
        var nodes = new TreeSet<>(SimTopology.nodes(world.settings.voters()));
        nodes.add(self);
        SortedMap<String, Attachment> segments = new TreeMap<>();
        topology.segments().forEach(name -> segments.put(name, topology.attachment(name)));
        SortedMap<NodeId, Ipv4Address> addresses = new TreeMap<>();
        nodes.forEach(node -> addresses.put(node, topology.clusterAddress(node)));
        NodeSettings settings = new NodeSettings(
                        "sim",
                        self,
                        nodes,
                        incarnation,
                        topology.attachment(topology.uplink()),
                        new TreeMap<>(Map.of(IpFamily.IPV4, topology.router(self))),
                        segments)
                .withBgp(!world.settings.network().ownedVip())
                .withMembership(ClusterMembership.configured(addresses)
                        .withWitnesses(nodes.stream()
                                .filter(topology::isWitness)
                                .collect(Collectors.toCollection(TreeSet::new))))
                .withRandomTag(new SeededRandom(world.settings.seed())
                        .fork("tag of " + self)
                        .between(1, Long.MAX_VALUE))
                .withFeatureLevel(featureLevel);
        return topology.isWitness(self)
                ? settings.with()
                        .uplink(Attachment.NONE)
                        .nextHops(new TreeMap<>())
                        .segments(new TreeMap<>())
                        .bgp(false)
                        .build()
                : settings;
    }

    static NodeEvent event(LogEvent event) {
        return switch (event) {
            case LogEvent.Advanced(long index, var state) -> new NodeEvent.LogAdvanced(index, state);
            case LogEvent.LeadershipChanged(var leadership) -> new NodeEvent.LeadershipChanged(leadership);
            case LogEvent.DiskLatencyChanged(var pace) -> new NodeEvent.DiskSpeedChanged(pace);
            case LogEvent.ConditionChanged(var condition, String detail) ->
                new NodeEvent.LogConditionChanged(condition, detail);
            case LogEvent.Failed(var _, String reason) -> new NodeEvent.LogFailed(reason);
        };
    }

    void perform(NodeEffect effect) {
        if (node.isWitness() && !WITNESS_EFFECTS.contains(effect.getClass())) {
            throw new InvariantViolation(
                    Invariant.WITNESS_FORWARDS_NOTHING, "witness %s requests %s".formatted(node.id, effect));
        }
        switch (effect) {
            case NodeEffect.Probe(ProbeTarget target) -> probe(target);
            // A node that was added and never started receives nothing.
            case NodeEffect.Gossip(NodeId to, var message) -> world.find(to).ifPresent(peer -> gossip(peer, message));
            case NodeEffect.Propose(var command) -> propose(command);
            case NodeEffect.ReadBarrier _ -> barrier(NodeEvent.BarrierFinished::new);
            case NodeEffect.WriteLease write -> node.ovs.writeLease(write, answer());
            case NodeEffect.ConfirmLease(long number) ->
                barrier(passed -> new NodeEvent.LeaseConfirmed(number, passed));
            case NodeEffect.TransferLeadership(var to, String _) -> {
                var _ = node.log().transferLeadership(to);
            }
            case NodeEffect.ReadSwitch _ -> node.ovs.read(answer());
            case NodeEffect.ReadPools(var pools) -> node.ovs.read(pools, answer());
            case NodeEffect.ChangeSwitch(var delta) -> node.ovs.change(delta, answer());
            case NodeEffect.ComputeStateDigest(long index, var committed) ->
                later(
                        dice.millis(1, 50),
                        new NodeEvent.StateDigestComputed(new CommittedDigest(index, StateDigest.of(committed))));
            case NodeEffect.TakeFingerprint take -> node.ovs.fingerprint(take, answer());
            case NodeEffect.SendWebhook send -> world.webhooks.send(send, answer());
            case NodeEffect.ObserveStatus(var state) -> later(Duration.ofMillis(5), StatusEvents.observe(state));
            case NodeEffect.RebuildFlows(var state) -> RebuildChecks.require(state, "its audit");
            case NodeEffect.PullTable pull -> new SimTableTransfer(world, node, dice, pull).start();
            case NodeEffect.ResolveName query -> {
                Consumer<NodeEvent> result = answer();
                world.scheduler.after(
                        dice.millis(1, 300),
                        () -> result.accept(
                                new NodeEvent.NameResolved(query, world.dns.respond(node.id, world.now()))));
            }
            case NodeEffect.SendFrames send -> node.ovs.send(send);
            case NodeEffect.ConnectNodes _ -> {
                // The simulated network needs no connections.
            }
            case NodeEffect.ProbePeerPath check -> probePath(check);
            case NodeEffect.CheckPaths checks -> new SimPathProbes(world, node, this::later).check(checks);
            case NodeEffect.SendEchoes echoes -> new SimPathProbes(world, node, this::later).echo(echoes);
            case NodeEffect.SendRoutedEchoes round -> later(round.timeout(), node.takeover.echo(round));
            case NodeEffect.RespondProvisionally request -> node.takeover.respond(request);
            case NodeEffect.RecordLeaderContact _ -> node.takeover.recordLeaderContact();
            case NodeEffect.ForgetLeaderContact _ -> node.takeover.wipe();
            case NodeEffect.ReadNetwork _ -> {
                if (!node.isWitness()) {
                    later(dice.millis(1, 5), new NodeEvent.NetworkRead(network()));
                }
            }
            case NodeEffect.ResolveNeighbours(var questions) -> ask(questions);
            case NodeEffect.RedirectAddresses(String _, var addresses, var local) -> {
                node.ovs.redirect(addresses, local);
                later(dice.millis(1, 5), new NodeEvent.NetworkRead(network()));
            }
            case NodeEffect.CorrectNeighbour _, NodeEffect.JoinGroups _ -> {
                // The model's kernel knows everybody at once, and its network speaks IPv4.
            }
            case NodeEffect.Announce(var vips, var _) -> announce(!vips.isEmpty());
            case NodeEffect.KeepAnnounced _, NodeEffect.RestoreAnnounced _ -> announce(node.hasRouteLease());
            case NodeEffect.Withdraw _ -> announce(false);
            case NodeEffect.LogEvent _ -> {
                // In the transcript.
            }
        }
    }

    private void later(Duration delay, NodeEvent event) {
        int life = node.life();
        world.scheduler.after(delay, () -> node.deliver(life, event));
    }

    private Consumer<NodeEvent> answer() {
        int life = node.life();
        return event -> node.deliver(life, event);
    }

    private void probe(ProbeTarget target) {
        int host = SimTopology.host(target.key().ipv4().orElseThrow());
        // A host also accepts frames for a static MAC address that an operator has given it.
        MacAddress mac = node.state().cluster().model().members().values().stream()
                .filter(member -> !member.retired()
                        && member.key().address().equals(target.key().address()))
                .flatMap(member -> member.staticMac().stream())
                .findFirst()
                .orElse(world.hosts.mac(host));
        var vips = new SimVipProbe(world, node, target, mac);
        if (!target.vips().isEmpty() && !vips.isReflected()) {
            later(
                    target.timeout(),
                    new NodeEvent.ProbeNotSent(target.memberId(), target.number(), "the switch does not forward"));
            return;
        }
        List<ProbeTarget.Vip> reached =
                target.vips().stream().filter(vips::reachesMember).toList();
        boolean carried = target.vips().isEmpty()
                ? node.isWitness() || node.ovs.carriesOwnTraffic(world.topology.segmentOf(host))
                : !reached.isEmpty();
        MemberHosts.Answer found = carried && (!world.topology.isRouted(host) || world.lan.reachesRouter(node.id))
                ? world.synLimits.probe(
                        node.id,
                        host,
                        target.monitor(),
                        world.ports.probe(node.id, host, target.monitor(), world.hosts.probe(node.id, host, target)))
                : MemberHosts.timeout(target.monitor());
        ProbeResult result = found.result()
                .withReportedWeight(world.weights.read(node.id, host, target.monitor()))
                .withClosedPorts(world.hosts.closedPorts(node.id, host, target));
        MemberHosts.Answer silence = MemberHosts.timeout(target.monitor());
        later(
                reached.size() == target.vips().size() ? found.after() : silence.after(),
                new NodeEvent.ProbeFinished(
                        target.memberId(),
                        target.number(),
                        reached.isEmpty()
                                ? result
                                : combine(target, vip -> reached.contains(vip) ? result : silence.result())));
    }

    private static ProbeResult combine(ProbeTarget target, Function<ProbeTarget.Vip, ProbeResult> atVip) {
        List<ProbeAttempt<ProbeResult>> attempts = target.vips().stream()
                .<ProbeAttempt<ProbeResult>>map(vip -> new ProbeAttempt.Sent<>(atVip.apply(vip)))
                .toList();
        if (VipResults.combine(target.vips(), attempts) instanceof ProbeAttempt.Sent<ProbeResult>(var result)) {
            return result;
        }
        throw new AssertionError("every probe was sent");
    }

    /** Stations answer at once, if the switch lets the question and the answer through. */
    private void ask(List<NeighbourRequest> questions) {
        List<NeighbourUpdate> answers = new ArrayList<>(world.lan.otherHosts(questions));
        answers.addAll(world.lan.peers(node, questions));
        for (NeighbourRequest question : questions) {
            Optional.ofNullable(network().neighbours().get(question.interfaceName()))
                    .filter(_ -> node.ovs.carriesOwnTraffic(question.interfaceName()))
                    .filter(_ -> !isSilentHost(question.target()))
                    .flatMap(macs ->
                            Optional.ofNullable(macs.get(question.target())).or(() -> peerMac(question)))
                    .filter(mac -> world.ports.passesBothWays(
                            SimPorts.of(node.id), world.lan.portOf(question.interfaceName(), mac), SimPorts.SMALL))
                    .ifPresentOrElse(
                            mac -> answers.add(new NeighbourUpdate(
                                    question.interfaceName(), question.target(), mac, NeighbourUpdate.Origin.NETWORK)),
                            () -> world.arp.onUnanswered(node.id, question.target()));
        }
        if (!answers.isEmpty()) {
            later(dice.millis(1, 5), new NodeEvent.NeighbourUpdates(answers));
        }
    }

    private Optional<MacAddress> peerMac(NeighbourRequest request) {
        String network = request.interfaceName();
        return world.forwarders().stream()
                .filter(peer -> !world.topology.hasRacks()
                        && world.topology.own(peer.id, network).equals(request.target())
                        && (peer.running() || peer.ovs.forwards())
                        && peer.ovs.carriesOwnTraffic(network)
                        && world.lan.connected(node.id, peer.id)
                        && world.lan.connected(peer.id, node.id))
                .map(peer -> SimTopology.ownMac(peer.id, network))
                .findFirst();
    }

    private boolean isSilentHost(IpAddress address) {
        return IntStream.rangeClosed(1, WorldSettings.HOSTS_MAX)
                .filter(host -> world.topology.key(host).address().equals(address))
                .anyMatch(host -> !world.hosts.responds(node.id, host, world.settings.monitor()));
    }

    private void probePath(NodeEffect.ProbePeerPath check) {
        SimNode other = world.node(check.node());
        boolean carried = check.echo()
                .map(echo -> world.lan.isAttached(node.id, echo.interfaceName())
                        && world.lan.echoes(
                                echo.interfaceName(), echo.from(), echo.to(), check.source(), check.target()))
                .orElseGet(() -> world.topology.segments().stream()
                        .filter(segment -> world.topology.own(other.id, segment).equals(check.target()))
                        .anyMatch(segment ->
                                node.ovs.carriesOwnTraffic(segment) && other.ovs.carriesOwnTraffic(segment)));
        boolean answers = carried
                && world.lan.connected(node.id, other.id)
                && world.lan.connected(other.id, node.id)
                && world.ports.passesBothWays(SimPorts.of(node.id), SimPorts.of(other.id), SimPorts.SMALL);
        later(answers ? dice.millis(1, 5) : check.timeout(), new NodeEvent.PeerPathProbed(check.node(), answers));
    }

    private void gossip(SimNode peer, GossipMessage message) {
        world.gossip
                .delays(node.id, peer.id)
                .forEach(delay -> world.scheduler.after(
                        delay, () -> peer.deliver(peer.life(), new NodeEvent.GossipReceived(node.id, message))));
    }

    private void propose(Command command) {
        int life = node.life();
        // Virtual time is the same for all: the wall clock of the node's machine.
        Command timed = command instanceof Command.AdvanceClock pass
                ? pass.atLeast(Duration.ofNanos(world.now()).toMillis())
                : command;
        world.beforeProposal.accept(node, timed);
        var _ = node.log()
                .propose(timed)
                .thenAccept(outcome -> node.deliver(life, new NodeEvent.ProposalFinished(command, outcome)));
    }

    private void barrier(Function<Boolean, NodeEvent> result) {
        int life = node.life();
        var _ = node.log().readBarrier().thenAccept(passed -> node.deliver(life, result.apply(passed)));
    }

    private void announce(boolean on) {
        int life = node.life();
        world.scheduler.after(dice.millis(1, 10), () -> {
            if (node.life() == life && node.running()) {
                node.routes(on);
                node.deliver(life, new NodeEvent.AnnouncementRead(on, ""));
            }
        });
    }

    private NetworkView network() {
        SortedMap<String, InterfaceAddress> interfaces = new TreeMap<>();
        SortedMap<String, SortedMap<IpAddress, MacAddress>> neighbours = new TreeMap<>();
        SortedMap<String, SharedLinkView> shared = new TreeMap<>();
        SimTopology topology = world.topology;
        for (String network : topology.networks()) {
            SortedSet<IpAddress> addresses = new TreeSet<>(List.of(world.topology.own(node.id, network)));
            if (SimTopology.number(node.id) <= world.settings.network().nodeHosts()) {
                addresses.add(topology.key(SimTopology.number(node.id)).address());
            }
            var own = new InterfaceAddress(addresses, SimTopology.ownMac(node.id, network), new TreeSet<>());
            interfaces.put(network, own);
            SortedMap<IpAddress, MacAddress> known = new TreeMap<>();
            if (network.equals(topology.uplink()) && world.lan.reachesRouter(node.id)) {
                known.put(topology.router(node.id), topology.routerMac(node.id));
            }
            for (int host = 1; host <= WorldSettings.HOSTS_MAX; host++) {
                if (topology.segmentOf(host).equals(network) && !topology.isRouted(host)) {
                    known.put(topology.key(host).address(), world.hosts.mac(host));
                }
            }
            neighbours.put(network, known);
            if (topology.attachment(network).shared()) {
                shared.put(
                        network,
                        new SharedLinkView(node.ovs.redirected(), true, "", "", own.addresses(), node.ovs.local(), ""));
            }
        }
        return new NetworkView(interfaces, neighbours).withSharedLinks(shared);
    }
}
