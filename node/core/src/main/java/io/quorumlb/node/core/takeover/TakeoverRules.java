package io.quorumlb.node.core.takeover;

import static io.quorumlb.node.core.ranking.PeerPathProbe.isDead;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.VipWithdrawal;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.network.AddressRedirects;
import io.quorumlb.node.core.network.LinkTargets;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.node.core.takeover.state.ProbeRound;
import io.quorumlb.node.core.takeover.state.SegmentAddress;
import io.quorumlb.node.core.takeover.state.Standalone;
import io.quorumlb.node.core.takeover.state.WatchedAddress;
import io.quorumlb.ovs.pipeline.ReadBack;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which addresses this node may take over without a quorum, and which it may keep. The node cannot tell dead peers
 * from a cut that spares its router, so every sign of life is a veto.
 */
final class TakeoverRules {
    /** Longer than the leader waits for an owner that has just started. */
    private static final Duration HOLD_WITH_LEADER_MAX = Duration.ofSeconds(30);

    private static final int SILENT_ROUNDS_MIN = 3;

    /** One second. */
    private static final int ROUNDS_PER_POSITION = 2;

    private final StepContext step;
    private final ClusterState cluster;
    private final NodeId self;
    private final Standalone standalone;
    private final Predicate<IpAddress> switchResponds;
    private final Predicate<IpAddress> switchForwards;

    TakeoverRules(StepContext step) {
        this.step = step;
        this.cluster = step.log().cluster();
        this.self = step.settings().self();
        this.standalone = step.takeover().standalone();
        this.switchResponds =
                step.datapath().snapshot().map(ReadBack::respondsFor).orElse(_ -> false);
        this.switchForwards =
                step.datapath().snapshot().map(ReadBack::acceptsVip).orElse(_ -> false);
    }

    /** Returns true if the node should look for addresses, because no quorum will assign them soon. */
    static boolean lacksQuorum(StepContext step) {
        return (step.log().isLeaderless()
                        && step.now.reached(step.log().leadershipSince().plus(TrafficTimers.ELECTION)))
                || hasLostMajority(step);
    }

    /** Returns true if too many voters are dead for a quorum. Raft takes up to a second to notice that. */
    private static boolean hasLostMajority(StepContext step) {
        return !step.gateways().paths().isEmpty()
                && step.settings().voters().stream()
                                .filter(node -> !isDead(step, node))
                                .count()
                        < step.settings().majority();
    }

    /** Returns the reason why the node takes no address over now, as a predicate; empty if it may. */
    Optional<String> veto() {
        if (!step.log().caughtUp() && !standalone.isOn()) {
            return StandaloneMode.obstacle(step).or(() -> Optional.of("waits for a leader"));
        }
        Optional<String> peer = peerVeto(step);
        if (peer.isPresent()) {
            return peer; // This node's state may be outdated.
        }
        if (!isSwitchUsable()) {
            return Optional.of("has no verified switch");
        }
        if (standalone.forced()) {
            return Optional.empty();
        }
        if (!cluster.allowsProvisionalTakeover()) {
            return Optional.of(whyOff(self));
        }
        if (!step.settings().voters().contains(self)) {
            return Optional.of(needsCommand(self, "is no voter"));
        }
        // A node that is shut down leaves service, and only a leader can take it back.
        if (cluster.nodes().maintenance(self).isPresent() || (!cluster.inService(self) && !standalone.isOn())) {
            return Optional.of(needsCommand(self, "is out of service"));
        }
        return Optional.empty();
    }

    /** Returns the sign that other nodes know more than this one, as a predicate; empty if there is none. */
    static Optional<String> peerVeto(StepContext step) {
        int unheard = 0;
        for (NodeId node : step.settings().nodes()) {
            Optional<NodeReport> report = heard(step, node);
            if (report.filter(TakeoverRules::hasLeader).isPresent()) {
                return Optional.of("hears %s, which has a leader".formatted(node));
            }
            if (report.filter(it -> it.appliedIndex() > step.log().appliedIndex())
                    .isPresent()) {
                return Optional.of("hears %s, which has a later state".formatted(node));
            }
            boolean mayRun = PeerPathProbe.silent(step, node) && !isDead(step, node);
            unheard += mayRun && step.settings().voters().contains(node) ? 1 : 0;
        }
        return unheard < step.settings().majority()
                        || step.takeover().standalone().forced()
                ? Optional.empty()
                : Optional.of(needsCommand(step.settings().self(), "does not hear a majority that may be running"));
    }

    /** Returns true if a peer has a leader or a later state. */
    static boolean isLeftBehind(StepContext step) {
        return step.settings().nodes().stream()
                .flatMap(node -> heard(step, node).stream())
                .anyMatch(report ->
                        hasLeader(report) || report.appliedIndex() > step.log().appliedIndex());
    }

    static String whyOff(NodeId self) {
        return needsCommand(self, "has provisional takeover turned off");
    }

    static String needsCommand(NodeId self, String cause) {
        return "%s; if the other nodes are down, run 'lbctl node serve-alone %s' there".formatted(cause, self);
    }

    /** Returns the report of a peer whose heartbeats arrive. */
    static Optional<NodeReport> heard(StepContext step, NodeId node) {
        return Optional.ofNullable(step.gossip().peers().get(node))
                .filter(peer -> !PeerPathProbe.silent(step, node) && LinkTargets.isRecent(step, peer))
                .flatMap(PeerRecord::report);
    }

    private static boolean hasLeader(NodeReport report) {
        return !(report.leadership() instanceof Leadership.Searching);
    }

    /** Returns true if this node or a peer has a leader, which will soon assign the addresses. */
    static boolean knowsOfLeader(StepContext step) {
        if (hasLostMajority(step)) {
            return false;
        }
        return !step.log().isLeaderless()
                || step.settings().nodes().stream()
                        .flatMap(node -> heard(step, node).stream())
                        .anyMatch(TakeoverRules::hasLeader);
    }

    private boolean isSwitchUsable() {
        return step.datapath().snapshot().filter(ReadBack::hasPools).isPresent()
                && !step.datapath().table().filling()
                && (step.datapath().verified().isPresent() || standalone.mode() == Standalone.Mode.KEEPS_FLOWS);
    }

    /** Returns true if the node should probe an address. Those that it cannot take still show whether their owner lives. */
    boolean watches(SegmentAddress target) {
        return !switchResponds.test(target.address())
                && !step.takeover().succeeded().containsKey(target.address())
                && (standalone.isOn() || standalone.forced() || isDead(step, target.owner()));
    }

    /** Returns true if the node may take an address after a round that has probed it. */
    boolean mayTake(WatchedAddress known, ProbeRound round) {
        SegmentAddress target = known.target();
        if (known.silentRounds() < SILENT_ROUNDS_MIN + ROUNDS_PER_POSITION * position()) {
            return false; // An earlier candidate goes first, and then responds.
        }
        if (!isCovered(target)) {
            return false; // The probes might never reach a live owner.
        }
        if (lacksControls(known) || (!standalone.forced() && passedControls(round, target) == 0)) {
            return false; // The router may have dropped the requests to a live owner.
        }
        if (!target.isVip()) {
            return canServe(target);
        }
        return canServe(target)
                && !needsLease(target)
                && (standalone.mode() == Standalone.Mode.KEEPS_FLOWS
                        || step.announcement().owned().contains(target.address()))
                && reachesMember(target.address());
    }

    /** Returns true if the probes have worked for an address's owner, or the node cannot know or need not. */
    boolean isCovered(SegmentAddress target) {
        return standalone.isOn() || standalone.forced() || Baselines.cover(step, target);
    }

    /** Returns true if an address's silence could still be the router's doing. */
    boolean lacksControls(WatchedAddress known) {
        return !known.held()
                && !standalone.forced()
                && known.controls() < EchoTrials.CONTROLS_MIN + EchoTrials.COPIES * ROUNDS_PER_POSITION * position();
    }

    /** Returns the controls of a round that count for an address. A segment that has only members often has no router. */
    static int passedControls(ProbeRound round, SegmentAddress target) {
        return target.isVip()
                ? round.passedControls(target.segment())
                : round.trials().keySet().stream()
                        .mapToInt(round::passedControls)
                        .max()
                        .orElse(0);
    }

    /** Returns the number of candidates that go before this node. */
    private long position() {
        return step.settings().forwarders().headSet(self).stream()
                .filter(node -> step.settings().voters().contains(node)
                        && heard(step, node).isPresent())
                .count();
    }

    /** Returns true if the node may keep an address for which no other host responds. */
    boolean mayKeep(SegmentAddress target) {
        if (switchResponds.test(target.address())) {
            return false; // It has become the committed owner.
        }
        if (!canServe(target) || needsLease(target)) {
            return false;
        }
        return step.takeover()
                .leaderSince()
                .map(since -> !step.now.reached(since.plus(HOLD_WITH_LEADER_MAX)) && !isServedByOwner(target))
                .orElse(true);
    }

    private boolean canServe(SegmentAddress target) {
        IpAddress address = target.address();
        if (step.datapath().snapshot().isEmpty()
                || !AddressRedirects.reachesSwitch(
                        step.network().view(), SegmentAddresses.link(step, target.segment()), address)) {
            return false;
        }
        return !target.isVip() || (switchForwards.test(address) && !isWithdrawn(address));
    }

    /** Without a quorum no node has a lease, and another one may get it first. */
    private boolean needsLease(SegmentAddress target) {
        return cluster.model().listenersOn(target.address()).stream()
                .anyMatch(listener -> cluster.model().isSinglePrimary(listener.poolId()));
    }

    /** Returns true if the node is able and permitted to answer for an address ahead of its commit. */
    boolean maySucceed(SegmentAddress target) {
        return step.log().caughtUp()
                && cluster.allowsProvisionalTakeover()
                && !switchResponds.test(target.address())
                && canServe(target)
                && !NodeRanking.of(step).lacksLease(self, target.address());
    }

    private boolean isWithdrawn(IpAddress vip) {
        return VipWithdrawal.reason(cluster, vip).isPresent()
                && (cluster.model().disabledVips().contains(vip)
                        || cluster.model().listenersOn(vip).stream()
                                .noneMatch(
                                        listener -> step.takeover().emergency().covers(listener.poolId())));
    }

    private boolean isServedByOwner(SegmentAddress target) {
        IpAddress address = target.address();
        return heard(step, target.owner())
                .filter(report -> target.isVip()
                        ? cluster.ownership()
                                .owner(address)
                                .filter(owner -> report.gateways().vips().answers(address, owner))
                                .isPresent()
                        : report.gateways().servedGateways().contains(address))
                .isPresent();
    }

    /** Returns true if a member of the VIP's pools responds to ARP or ND, or runs on this host. */
    boolean reachesMember(IpAddress vip) {
        return cluster.model().listenersOn(vip).stream()
                .flatMap(listener -> cluster.model().presentMembersOf(cluster.servingPool(listener)).stream())
                .anyMatch(member -> NeighbourResolution.key(step, member)
                        .map(key -> step.neighbours().byKey().get(key))
                        .map(neighbour -> neighbour.confirmed().isPresent()
                                && neighbour.polling().unanswered() == 0)
                        .orElseGet(() -> NeighbourResolution.memberMacs(step).links().hostMacs().keySet().stream()
                                .anyMatch(host ->
                                        host.address().equals(member.key().address()))));
    }

    /** Returns true if the node's own switch serves a VIP. Replies then need the source addresses of dead nodes. */
    boolean ownsVip() {
        return cluster.vipOwners().keySet().stream().anyMatch(vip -> switchResponds.test(vip) && reachesMember(vip));
    }

    /** Returns true if a round's silence in a segment counts, because this node's own link has worked in it. */
    boolean isValid(ProbeRound round, SegmentAddress target) {
        String segment = target.segment();
        if (!round.echoed().contains(segment)) {
            return false;
        }
        List<IpAddress> routers = SegmentAddresses.routers(step, segment);
        if (routers.isEmpty()) {
            // Only source addresses can be taken here, unless an operator has decided.
            return standalone.forced() || !target.isVip();
        }
        return standalone.forced() || routers.stream().anyMatch(round.direct()::contains);
    }

    /** Returns true if another host has responded for an address in a round. */
    boolean isAnswered(ProbeRound round, SegmentAddress target) {
        return round.direct().contains(target.address()) || repliedThroughRouter(round, target);
    }

    /** Returns true if a node that counts as dead has replied through the router only. The network is then cut. */
    boolean showsCut(ProbeRound round, SegmentAddress target) {
        return repliedThroughRouter(round, target)
                && !round.direct().contains(target.address())
                && isDead(step, target.owner())
                && !membersHave(target.address());
    }

    /** Returns true if members have an address too. A router that has learned a member's MAC address gets its reply. */
    private boolean membersHave(IpAddress address) {
        return cluster.model().listenersOn(address).stream()
                .anyMatch(listener ->
                        cluster.model().forwardingOf(listener.poolId()).returnsDirectly());
    }

    /** The switch replies for the node's own gateway and source addresses, whoever owns them. */
    private boolean repliedThroughRouter(ProbeRound round, SegmentAddress target) {
        return round.routed().containsKey(target.address())
                && cluster.model()
                        .segment(target.segment())
                        .flatMap(segment -> segment.nodeWith(target.address()))
                        .filter(self::equals)
                        .isEmpty();
    }
}
