package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.RaftMembers;
import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles Ratis' configuration with the committed nodes, one {@link MembershipPlanner} step at a time. Only the
 * leader acts. A node whose data directory is not committed yet is left out.
 *
 * <p>Ratis 3.3.1 never marks a listener as caught up in the term that added it ({@code LeaderStateImpl.checkStaging}).
 * Within that term, a later failed join stops replication to the listener, its own outage fails every later join, and
 * after a restart it may neither read nor vote. The leader therefore starts a new term after each addition.
 *
 * <p>{@link #applied} and {@link #members} may be called from any thread; {@link #check} from one thread only.
 */
final class RaftMembership {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMembership.class);

    /** A removed node should learn of its removal from the Raft log before replication to it stops. */
    private static final Duration REMOVAL_DELAY = Duration.ofSeconds(1);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    /**
     * Leadership cannot be transferred while a join is attempted, so the attempts for an absent node are spaced out.
     */
    private static final Duration JOIN_RETRY_DELAY_MAX = Duration.ofSeconds(5);

    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(10);

    private final RaftSettings settings;
    private final PendingProposals submissions;
    private final Executor threads;
    private boolean agrees;
    private volatile Committed committed =
            new Committed(ClusterNodes.none(), roles(ClusterNodes.none()), new TreeMap<>(), System.nanoTime());
    private volatile RaftMembers members = RaftMembers.AS_COMMITTED;

    private long votersAgreedAt = System.nanoTime();
    private Optional<Term> term = Optional.empty();

    /**
     * The committed nodes.
     *
     * @param peers their peer IDs
     * @param droppedAt by peer ID, the index of the last entry that removed or replaced the peer
     * @param changedAt the {@link System#nanoTime} of the last membership change
     */
    private record Committed(ClusterNodes nodes, PeerRoles peers, SortedMap<String, Long> droppedAt, long changedAt) {}

    /** The number of failed attempts to add one peer, and the {@link System#nanoTime} at which the next one is due. */
    private record JoinRetry(int failures, long dueAt) {}

    /** The state of one term in which this node leads. */
    private static final class Term {
        final long number;
        final long firstIndex;
        /** The peers that have been in the configuration since the term began. */
        final SortedSet<String> inherited;

        final SortedMap<String, JoinRetry> joinRetries = new TreeMap<>();
        Optional<Attempt> attempt = Optional.empty();
        long idleUntil = System.nanoTime();
        int renewals;

        Term(long number, long firstIndex, SortedSet<String> inherited) {
            this.number = number;
            this.firstIndex = firstIndex;
            this.inherited = inherited;
        }
    }

    /** A request in progress; {@code error} completes with an empty text on success. */
    private record Attempt(String description, Optional<String> joiner, CompletableFuture<String> error) {}

    RaftMembership(RaftSettings settings, PendingProposals submissions, Executor threads) {
        this.settings = settings;
        this.submissions = submissions;
        this.threads = threads;
    }

    /** Records the committed nodes after an entry or a snapshot has been applied. */
    synchronized void applied(long index, ClusterNodes nodes) {
        Committed before = committed;
        if (nodes.members().equals(before.nodes().members())) {
            committed = new Committed(nodes, before.peers(), before.droppedAt(), before.changedAt());
            return;
        }
        SortedMap<String, Long> droppedAt = new TreeMap<>(before.droppedAt());
        PeerRoles now = roles(nodes);
        before.peers().all().stream().filter(peer -> !now.contains(peer)).forEach(peer -> droppedAt.put(peer, index));
        committed = new Committed(nodes, now, droppedAt, System.nanoTime());
    }

    /** Returns the status of a peer ID. May be called from any thread. */
    PeerStatus status(RaftServer.Division division, String peer) {
        Committed known = committed;
        if (known.peers().contains(peer)) {
            return PeerStatus.MEMBER;
        }
        RaftPeerId leader = division.getInfo().getLeaderId();
        RaftConfiguration configuration = division.getRaftConf();
        if ((leader != null && leader.toString().equals(peer))
                || ids(configuration.getAllPeers(RaftPeerRole.FOLLOWER)).contains(peer)
                || ids(configuration.getAllPeers(RaftPeerRole.LISTENER)).contains(peer)) {
            return PeerStatus.PARTICIPANT;
        }
        return known.droppedAt().containsKey(peer) ? PeerStatus.REMOVED : PeerStatus.UNKNOWN;
    }

    /** Returns the result of the last comparison. */
    RaftMembers members() {
        return members;
    }

    /** Returns true if the last check found no difference, and no step is in progress. */
    boolean isSettled() {
        return agrees
                && term.flatMap(led -> led.attempt)
                        .filter(step -> !step.error().isDone())
                        .isEmpty();
    }

    /** Compares Ratis' configuration with the committed nodes and, on the leader, starts the next step. */
    void check(RaftServer.Division division, RaftLeadershipTransfer leadershipTransfer) {
        Committed known = committed;
        RaftConfiguration configuration = division.getRaftConf();
        PeerRoles actual = new PeerRoles(
                ids(configuration.getCurrentPeers(RaftPeerRole.FOLLOWER)),
                ids(configuration.getCurrentPeers(RaftPeerRole.LISTENER)));
        PeerRoles desired = known.peers();
        compare(actual, desired);
        agrees = actual.equals(desired);
        DivisionInfo info = division.getInfo();
        long number = info.getCurrentTerm();
        if (!info.isLeader() || !info.isLeaderReady()) {
            return;
        }
        Term current = term.filter(led -> led.number == number)
                .orElseGet(() -> new Term(number, configuration.getLogEntryIndex(), actual.all()));
        term = Optional.of(current);
        current.inherited.retainAll(actual.all());
        boolean stable = configuration.getPreviousPeers().isEmpty()
                && info.getLastAppliedIndex() >= configuration.getLogEntryIndex();
        if (isIdle(current) && stable && !desired.voters().isEmpty()) {
            current.attempt = start(division, leadershipTransfer, current, known, actual);
        }
    }

    private void compare(PeerRoles actual, PeerRoles desired) {
        long now = System.nanoTime();
        List<String> differences = desired.voters().isEmpty() ? List.of() : actual.voterDifferences(desired);
        if (differences.isEmpty()) {
            votersAgreedAt = now;
        }
        SortedSet<NodeId> unreplicated = desired.all().stream()
                .filter(peer -> !actual.contains(peer))
                .map(RaftMembership::node)
                .collect(Collectors.toCollection(TreeSet::new));
        members = new RaftMembers(differences, Duration.ofNanos(now - votersAgreedAt), unreplicated);
    }

    /** Collects the result of the last attempt; returns true if another one may start. */
    private static boolean isIdle(Term term) {
        long now = System.nanoTime();
        if (term.attempt.isEmpty()) {
            return now - term.idleUntil >= 0;
        }
        Attempt attempt = term.attempt.get();
        if (attempt.error().isDone()) {
            term.attempt = Optional.empty();
            String error = attempt.error().join();
            if (!error.isEmpty()) {
                LOG.warn("could not {}, will retry: {}", attempt.description(), error);
                attempt.joiner()
                        .ifPresentOrElse(
                                peer -> delayJoin(term, peer, now), () -> term.idleUntil = now + RETRY_DELAY.toNanos());
            }
        }
        // The caller read the configuration before this result.
        return false;
    }

    private static void delayJoin(Term term, String peer, long now) {
        int failures = retry(term, peer).failures() + 1;
        long delay = Math.min(RETRY_DELAY.toNanos() * failures, JOIN_RETRY_DELAY_MAX.toNanos());
        term.joinRetries.put(peer, new JoinRetry(failures, now + delay));
    }

    private static JoinRetry retry(Term term, String peer) {
        return term.joinRetries.getOrDefault(peer, new JoinRetry(0, term.idleUntil));
    }

    private Optional<Attempt> start(
            RaftServer.Division division,
            RaftLeadershipTransfer leadershipTransfer,
            Term term,
            Committed known,
            PeerRoles actual) {
        String self = division.getId().toString();
        SortedMap<String, Long> silenceMillis = new TreeMap<>();
        silenceMillis.put(self, 0L);
        division.getInfo()
                .getRoleInfoProto()
                .getLeaderInfo()
                .getFollowerInfoList()
                .forEach(follower ->
                        silenceMillis.put(follower.getId().getId().toStringUtf8(), follower.getLastRpcElapsedTimeMs()));
        SortedSet<String> responsive = new TreeSet<>(silenceMillis.keySet());
        responsive.removeIf(peer ->
                silenceMillis.getOrDefault(peer, 0L) > settings.electionMax().toMillis());
        var planner = new MembershipPlanner(self, actual, withoutStalePeers(known, term), responsive);
        // A peer without a log appender was dropped by a failed join.
        if (!term.inherited.containsAll(actual.all()) || !silenceMillis.keySet().containsAll(actual.all())) {
            return Optional.of(renew(leadershipTransfer, term, preferred(planner.successors(), known)));
        }
        long now = System.nanoTime();
        List<String> joinOrder = planner.desired().all().stream()
                .filter(peer -> now - retry(term, peer).dueAt() >= 0)
                .sorted(Comparator.comparingLong(peer -> retry(term, peer).dueAt() - now))
                .toList();
        return planner.next(joinOrder)
                .filter(step -> !(step instanceof MembershipPlanner.Remove)
                        || now - known.changedAt() >= REMOVAL_DELAY.toNanos())
                .map(step -> start(division, leadershipTransfer, known, step));
    }

    /**
     * Returns the committed nodes except those that came back under the same peer ID in this term, which happens below
     * feature level 2. The leader never resends what that ID has acknowledged, so the peer is removed first and then
     * added again.
     */
    private static PeerRoles withoutStalePeers(Committed known, Term term) {
        PeerRoles desired = known.peers();
        for (String peer : term.inherited) {
            if (known.droppedAt().getOrDefault(peer, -1L) > term.firstIndex) {
                desired = desired.without(peer);
            }
        }
        return desired;
    }

    /** Starts a new term: by a transfer, which is faster, or else by stepping down. */
    private static Attempt renew(RaftLeadershipTransfer leadershipTransfer, Term term, List<NodeId> successors) {
        term.renewals++;
        LOG.info("starting a new term to complete a membership change, successors={}", successors);
        boolean transfer = !successors.isEmpty() && term.renewals <= 2;
        return leadership(
                "start a new term",
                transfer ? leadershipTransfer.toFirstOf(successors) : leadershipTransfer.stepDown());
    }

    private Attempt start(
            RaftServer.Division division,
            RaftLeadershipTransfer leadershipTransfer,
            Committed known,
            MembershipPlanner.Step step) {
        return switch (step) {
            case MembershipPlanner.Add(String peer, PeerRoles next) ->
                new Attempt("add Raft peer " + peer, Optional.of(peer), configure(division, known, next));
            case MembershipPlanner.ChangeRole(String peer, PeerRoles next) ->
                new Attempt("change the role of Raft peer " + peer, Optional.empty(), configure(division, known, next));
            case MembershipPlanner.Remove(String peer, PeerRoles next) ->
                new Attempt("remove Raft peer " + peer, Optional.empty(), configure(division, known, next));
            case MembershipPlanner.Resign(List<String> successors) -> {
                LOG.info("this node is no longer a committed voter, transferring leadership to one of {}", successors);
                yield leadership("transfer leadership", leadershipTransfer.toFirstOf(preferred(successors, known)));
            }
        };
    }

    private static Attempt leadership(String description, CompletableFuture<Boolean> done) {
        return new Attempt(
                description,
                Optional.empty(),
                done.thenApply(succeeded -> succeeded ? "" : "no other voter took over"));
    }

    /** Puts nodes in maintenance last, because they would transfer leadership again. */
    private static List<NodeId> preferred(List<String> successors, Committed known) {
        return successors.stream()
                .map(RaftMembership::node)
                .sorted(Comparator.comparing(
                        node -> known.nodes().maintenance(node).isPresent()))
                .toList();
    }

    private CompletableFuture<String> configure(RaftServer.Division division, Committed known, PeerRoles next) {
        LOG.info("changing the Raft configuration to voters={} listeners={}", next.voters(), next.listeners());
        var request = new SetConfigurationRequest(
                submissions.client(),
                division.getId(),
                RatisServers.groupId(settings),
                submissions.nextCall(),
                next.voters().stream().map(id -> peer(division, known, id)).toList(),
                next.listeners().stream().map(id -> peer(division, known, id)).toList());
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(change -> send(division.getRaftServer(), change), threads)
                .orTimeout(REQUEST_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .handle((reply, failure) -> {
                    if (reply == null) {
                        return String.valueOf(failure);
                    }
                    return reply.isSuccess() ? "" : String.valueOf(reply.getException());
                });
    }

    private static CompletableFuture<RaftClientReply> send(RaftServer server, SetConfigurationRequest request) {
        try {
            return server.setConfigurationAsync(request);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** A peer that is in the configuration keeps its address: Ratis would ignore another one. */
    private RaftPeer peer(RaftServer.Division division, Committed known, String id) {
        RaftPeer existing =
                division.getRaftConf().getPeer(RaftPeerId.valueOf(id), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
        String address = existing != null
                ? existing.getAddress()
                : Objects.requireNonNull(known.nodes().members().get(node(id))).address() + ":" + settings.port();
        return RaftPeer.newBuilder().setId(id).setAddress(address).build();
    }

    private static PeerRoles roles(ClusterNodes nodes) {
        SortedSet<String> voters = new TreeSet<>();
        SortedSet<String> listeners = new TreeSet<>();
        for (ClusterNode node : nodes.members().values()) {
            if (!node.isAwaited()) {
                (node.role() == VotingRole.VOTER ? voters : listeners)
                        .add(PeerIds.of(node).toString());
            }
        }
        return new PeerRoles(voters, listeners);
    }

    private static SortedSet<String> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toCollection(TreeSet::new));
    }

    private static NodeId node(String peer) {
        return new NodeId(PeerIds.nodeName(peer));
    }
}
