package io.quorumlb.consensus.machine.command;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Overflow;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.pool.Evidence;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PrefixSet;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A command to the replicated state machine; each Raft log entry holds one. Objects to create have ID 0, and the state
 * machine assigns the real ID.
 */
public sealed interface Command {
    /** A change to configuration objects, alone or as part of a batch. */
    sealed interface Edit extends Command {}

    /** A command that sets or cancels a timer of one member. */
    sealed interface Timed extends Command {
        /** Returns the name of the member's pool. */
        String pool();

        /** Returns the member's name. */
        String member();
    }

    /**
     * Several edits applied atomically as one revision. Their order matters only for resolving names; the configuration
     * is validated after the last edit.
     *
     * @param parts at most {@value #PARTS_MAX}; a larger batch is rejected
     * @param timers applied after the edits, to members that existed before; at most one per member. Needs feature
     *     level 2 unless empty
     * @param overriddenPools the pools in which the edits and the next generation may bypass the disruption guard. Needs
     *     feature level 7 unless empty
     */
    record Batch(List<Edit> parts, List<Timed> timers, List<String> overriddenPools) implements Command {
        /** The maximum number of edits in a batch. */
        public static final int PARTS_MAX = 20_000;

        public Batch {
            parts = List.copyOf(parts);
            timers = List.copyOf(timers);
            overriddenPools = List.copyOf(overriddenPools);
        }

        /** Creates a batch that overrides no guard. */
        public Batch(List<Edit> parts, List<Timed> timers) {
            this(parts, timers, List.of());
        }

        /** Creates a batch without timer commands. */
        public Batch(List<Edit> parts) {
            this(parts, List.of());
        }
    }

    /** Adds a segment. */
    record CreateSegment(Segment segment) implements Edit {}

    /**
     * Replaces a segment's gateways, routers and source addresses, and adds or removes an address family.
     *
     * @param segment identified by name; existing prefixes cannot change, and the ID and labels are ignored
     */
    record SetSegmentGateways(Segment segment) implements Edit {}

    /** Removes a segment that has no members or VIPs. */
    record DeleteSegment(String name) implements Edit {}

    /** Adds a pool. */
    record CreatePool(Pool pool) implements Edit {}

    /** Sets fields of a pool; see {@link PoolFields}. */
    record UpdatePool(String pool, Patch<Pool> patch) implements Edit {
        /** Orders the assignments as they are applied. */
        public UpdatePool {
            patch = patch.inOrder(PoolFields.ALL);
        }

        /** Returns the same change as one edit per field. Older feature levels can express only those. */
        public List<Edit> split() {
            return patch.split().stream()
                    .map(part -> part.get(PoolFields.LABELS)
                            .<Edit>map(labels -> new SetLabels(ObjectKind.POOL, pool, labels))
                            .orElseGet(() -> new UpdatePool(pool, part)))
                    .toList();
        }
    }

    /**
     * Requests another algorithm or slot count for a pool. A running pool keeps its table until a generation with basis
     * {@link CommitGeneration.Basis#UPGRADE} replaces it. Requesting the current values cancels a pending upgrade.
     *
     * @param slots the slot count M
     */
    record PreparePoolUpgrade(String pool, HashAlgoVersion algorithm, int slots) implements Edit {}

    /** Cancels a pool's pending upgrade; rejected if there is none. */
    record CancelPoolUpgrade(String pool) implements Edit {}

    /** Removes a pool that has no members or listeners. */
    record DeletePool(String name) implements Edit {}

    /** Adds a member to an existing pool and segment. The member's pool ID and segment ID are ignored. */
    record CreateMember(String pool, String segment, Member member) implements Edit {}

    /** Sets fields of a member; see {@link MemberFields}. */
    record UpdateMember(String pool, String member, Patch<Member> patch) implements Edit {
        /** Orders the assignments as they are applied. */
        public UpdateMember {
            patch = patch.inOrder(MemberFields.ALL);
        }

        /** Returns the same change as one edit per field. Older feature levels can express only those. */
        public List<Edit> split() {
            return patch.split().stream()
                    .map(part -> part.get(MemberFields.LABELS)
                            .<Edit>map(labels -> new SetLabels(ObjectKind.MEMBER, pool + "/" + member, labels))
                            .orElseGet(() -> new UpdateMember(pool, member, part)))
                    .toList();
        }
    }

    /** Removes a member. */
    record DeleteMember(String pool, String member, Departure departure) implements Edit {
        /** The time at which a serving member stops getting new connections. */
        public enum Departure {
            AT_ONCE,
            WHEN_REPLACED
        }

        /** Removes a member from traffic at once. */
        public DeleteMember(String pool, String member) {
            this(pool, member, Departure.AT_ONCE);
        }
    }

    /**
     * Creates and updates discovered members of a pool, and replaces its discovery problem. The configuration revision
     * changes only if a member does.
     *
     * @param revision the revision that it was planned from; rejected if the pool or a member has changed since
     * @param generation the generation that it was planned from; a change of members is rejected after a newer one
     * @param members identified by address and port; the pool's other members are unchanged
     * @param problem the reason why the members differ from DNS; empty if there is none
     * @param atMillis the time of the proposal, in milliseconds since 1970, from which drain deadlines count
     */
    @RecordBuilder
    record SyncDiscovered(
            int poolId, long revision, long generation, List<DiscoveredMember> members, String problem, long atMillis)
            implements Command, CommandSyncDiscoveredBuilder.With {
        public SyncDiscovered {
            members = List.copyOf(members);
        }
    }

    /**
     * Removes the retired members from a pool's base; rejected if that would move too many slots.
     *
     * @param movedMax the maximum number of slots to move, 0..M
     */
    record CompactPool(String pool, int movedMax) implements Command {}

    /** Adds a listener for an existing pool. The listener's pool ID is ignored. */
    record CreateListener(String pool, Listener listener) implements Edit {}

    /**
     * Replaces a listener's definition and keeps its ID.
     *
     * @param pool the name of the pool that serves it from now on
     * @param listener identified by name; the ID, pool ID and labels are ignored
     */
    record SetListener(String pool, Listener listener) implements Edit {}

    /** Sets a listener's policy for an empty pool. */
    record SetWhenEmpty(String listener, EmptyPolicy policy) implements Edit {}

    /** Removes a listener. */
    record DeleteListener(String name) implements Edit {}

    /** Adds a load balancer. */
    record CreateLoadBalancer(LoadBalancer loadBalancer) implements Edit {}

    /**
     * Updates a load balancer. Its VIPs cannot change.
     *
     * @param service the new state; empty to keep the current one
     * @param description the new description; empty to keep the current one
     * @param overflow the new overflow settings; empty to keep the current ones
     */
    record SetLoadBalancer(
            String name,
            Optional<LoadBalancer.State> service,
            Optional<String> description,
            Optional<Overflow> overflow)
            implements Edit {
        /** Creates an update that keeps the overflow settings. */
        public SetLoadBalancer(String name, Optional<LoadBalancer.State> service, Optional<String> description) {
            this(name, service, description, Optional.empty());
        }
    }

    /** Removes a load balancer that has no listeners. */
    record DeleteLoadBalancer(String name) implements Edit {}

    /** Adds a prefix list. */
    record CreatePrefixList(PrefixList list) implements Edit {}

    /** Removes entries from a prefix list, which must have them, and then adds others. */
    record UpdatePrefixList(String name, PrefixSet add, PrefixSet remove) implements Edit {}

    /** Removes a prefix list that no listener uses. */
    record DeletePrefixList(String name) implements Edit {}

    /**
     * Replaces all labels of an object.
     *
     * @param name the object's name; for a member, qualified by its pool: {@code web/be1}
     */
    record SetLabels(ObjectKind kind, String name, Labels labels) implements Edit {}

    /**
     * Takes a node out of service or returns it. The configuration revision does not change.
     *
     * @param service the new service state
     * @param reason a readable explanation
     * @param staying the nodes that the leader saw serving; taking a node out is rejected unless another of these is in
     *     service
     */
    record SetService(NodeId node, Service service, String reason, SortedSet<NodeId> staying) implements Command {
        public SetService {
            staying = Collections.unmodifiableSortedSet(new TreeSet<>(staying));
        }
    }

    /**
     * Commits the initial membership, which from then on overrides the node configuration files. Rejected if a
     * membership is already committed.
     */
    record BootstrapCluster(List<ClusterNode> nodes) implements Command {
        public BootstrapCluster {
            nodes = List.copyOf(nodes);
        }
    }

    /**
     * Adds or updates a cluster node (compare-and-set).
     *
     * @param before the expected current value; empty for a new node
     * @param after the new value
     */
    record SetNode(Optional<ClusterNode> before, ClusterNode after) implements Command {}

    /** Removes a node from the cluster. */
    record RemoveNode(NodeId node) implements Command {}

    /**
     * Assigns gateway addresses to nodes (compare-and-set). The configuration revision does not change.
     *
     * @param before the failed-over gateways that the plan was based on; rejected if they have changed
     * @param moved the failed-over gateways after this command
     * @param reason a readable explanation
     */
    record AssignGateways(SortedMap<GatewayId, NodeId> before, SortedMap<GatewayId, NodeId> moved, String reason)
            implements Command {
        public AssignGateways {
            before = Collections.unmodifiableSortedMap(new TreeMap<>(before));
            moved = Collections.unmodifiableSortedMap(new TreeMap<>(moved));
        }
    }

    /**
     * Assigns owned VIPs to nodes, all with one new ownership revision. The configuration revision does not change.
     *
     * @param assignments the new owners; the command is rejected if one of them may not receive traffic
     * @param lost the nodes that no longer forward, which are no previous owner of any VIP afterwards
     * @param reason a readable explanation
     * @param atMillis the time of the proposal, in milliseconds since 1970; 0 if unspecified
     */
    record AssignVips(List<VipAssignment> assignments, SortedSet<NodeId> lost, String reason, long atMillis)
            implements Command {
        public AssignVips {
            assignments = List.copyOf(assignments);
            lost = Collections.unmodifiableSortedSet(new TreeSet<>(lost));
        }

        /** Creates the command for moves between working nodes. */
        public AssignVips(List<VipAssignment> assignments, String reason) {
            this(assignments, new TreeSet<>(), reason, 0);
        }
    }

    /**
     * Records the MAC addresses that nodes have reported. The configuration revision does not change.
     *
     * @param links all links of each listed node, by segment name; an empty map forgets the node
     */
    record SetNodeLinks(SortedMap<NodeId, SortedMap<String, NodeLink>> links) implements Command {
        public SetNodeLinks {
            links = Collections.unmodifiableSortedMap(new TreeMap<>(links));
        }
    }

    /**
     * Starts or ends a node's maintenance. The configuration revision does not change.
     *
     * @param service {@code OUT} to start, {@code IN} to end
     * @param reason free text; empty if none was given
     * @param by the requester; empty if unknown
     * @param staying the nodes that remain, as seen by the node that received the request
     * @param stayingMin the number of those nodes, excluding this one, that must still be forwarding; otherwise the
     *     command is rejected
     */
    record SetMaintenance(
            NodeId node, Service service, String reason, String by, SortedSet<NodeId> staying, int stayingMin)
            implements Command {
        public SetMaintenance {
            staying = Collections.unmodifiableSortedSet(new TreeSet<>(staying));
        }
    }

    /** Makes every node end source NAT connections. The configuration revision does not change. */
    record ResetConnections(ConnectionReset reset) implements Command {}

    /** Changes webhooks or their queues. The configuration revision does not change. */
    record OnWebhooks(WebhookCommand command) implements Command {}

    /** Whether a node may receive traffic. */
    enum Service {
        IN,
        OUT
    }

    /**
     * Commits a pool's next generation.
     *
     * @param number the current number plus one; any other is rejected
     * @param revision the configuration revision that it was planned from; {@code ConcurrentWrites} decides whether
     *     later writes invalidate it
     * @param effectiveWeights by member ID; an absent member has 0
     * @param expected the digest of the resulting table
     * @param reason a readable explanation
     * @param cause the machine-readable cause
     * @param basis the member set that the effective weights apply to
     * @param evidence the voters' observations of the members whose health changed, at most {@value Evidence#COUNT_MAX}
     * @param monitorTried true if the trial of the pool's monitor ends, which increments the revision
     * @param handoverFrom connections established up to this generation number stay on their members; 0 if connections
     *     follow their slots. With the replicated connection table, any other value tracks the slots that move
     * @param remembered the connections of the handover that the switches already track
     * @param atMillis the time of the proposal, in milliseconds since 1970; 0 if unspecified
     * @param retention the members whose connections are kept or released by exception from this generation on
     * @param reportedWeights the weights that the members report, which the effective weights already reflect
     * @param load the adjustment of the effective weights to the open connections
     */
    @RecordBuilder
    record CommitGeneration(
            int poolId,
            long number,
            long revision,
            SortedMap<Integer, Integer> effectiveWeights,
            Digest expected,
            String reason,
            GenerationCause cause,
            Basis basis,
            List<Evidence> evidence,
            boolean monitorTried,
            long handoverFrom,
            Remembered remembered,
            long atMillis,
            Retention retention,
            ReportedWeights reportedWeights,
            LoadWeights load)
            implements Command, CommandCommitGenerationBuilder.With {
        /** The member set that the table is built from. */
        public enum Basis {
            /** The members as configured. */
            CONFIGURED,
            /** The members of the previous generation, because a guard holds back a configuration change. */
            PREVIOUS,
            /**
             * The members of the previous generation with the algorithm and slot count of the pending upgrade, which
             * this completes.
             */
            UPGRADE
        }

        /** Copies the collections and truncates the evidence. */
        public CommitGeneration {
            effectiveWeights = Collections.unmodifiableSortedMap(new TreeMap<>(effectiveWeights));
            evidence = List.copyOf(evidence.subList(0, Math.min(evidence.size(), Evidence.COUNT_MAX)));
        }

        /** Returns a generation of the configured members that has only its table. */
        public static CommitGeneration of(
                int poolId, long number, long revision, List<TableMember> table, Digest expected) {
            SortedMap<Integer, Integer> weights = new TreeMap<>();
            table.forEach(member -> weights.put(member.id(), member.effectiveWeight()));
            return new CommitGeneration(
                    poolId,
                    number,
                    revision,
                    weights,
                    expected,
                    "",
                    GenerationCause.CONFIGURATION,
                    Basis.CONFIGURED,
                    List.of(),
                    false,
                    0,
                    Remembered.NOTHING,
                    0,
                    Retention.NONE,
                    ReportedWeights.NONE,
                    LoadWeights.NONE);
        }

        /** Returns the successor of a generation that has the same table and cause. */
        public static CommitGeneration repeating(PoolGeneration last, long revision, String reason) {
            return of(last.poolId(), last.number() + 1, revision, last.members(), last.expected())
                    .with()
                    .basis(Basis.PREVIOUS)
                    .cause(last.cause())
                    .reason(reason)
                    .reportedWeights(last.reportedWeights())
                    .load(last.load())
                    .build();
        }
    }

    /**
     * Sets the cluster-wide hash function that maps TCP connections to slots. The configuration revision does not
     * change.
     */
    record SetSlotFunction(SlotFunction function) implements Command {}

    /** Turns provisional takeovers on or off. The configuration revision does not change. */
    record SetProvisionalTakeover(boolean enabled) implements Command {}

    /** Sets the failover time. The configuration revision does not change. */
    record SetFailoverTime(FailoverTime time) implements Command {}

    /** Records that a client has stored a backup, at the time of the replicated clock. The revision does not change. */
    record RecordBackup() implements Command {}

    /** Records the ports on which the nodes listen. The configuration revision does not change. */
    record SetClusterPorts(ClusterPorts ports) implements Command {}

    /**
     * Raises the feature level once every node supports it, so that later entries may require it. The configuration
     * revision does not change.
     *
     * @param level rejected if it is below the current level
     */
    record SetFeatureLevel(int level) implements Command {}

    /**
     * Turns the replicated connection table on. Rejected if the cluster has a tag already. The configuration revision
     * does not change.
     *
     * @param tag random and not 0; switches accept only copies of connections that carry it
     */
    record SetConnectionTag(long tag) implements Command {
        /** Omits the tag, which must not reach a log. */
        @Override
        public String toString() {
            return "SetConnectionTag";
        }
    }

    /**
     * Step 1 of a planned change: tracks the slots and listeners that a generation would move, without moving them.
     *
     * @param planned the generation, which is not committed; the command is rejected if the generation would be
     */
    record TrackSlots(CommitGeneration planned) implements Command {}

    /** Step 2 of a listener's change: moves the listeners that this handover revision or an earlier one held back. */
    record MoveListeners(long revision) implements Command {}

    /** Ends UDP learning for the slots and listeners that this handover revision or an earlier one began to track. */
    record EndLearning(long revision) implements Command {}

    /**
     * Ends handovers. Pools that a listener connects end only together.
     *
     * @param pools by ID
     * @param revision the handover revision that the leader saw; a handover that has changed since continues
     */
    record EndHandovers(SortedSet<Integer> pools, long revision) implements Command {
        public EndHandovers {
            pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));
        }
    }

    /**
     * Replaces the list of failed nodes that have no gateway addresses. A returning node learns from it that its switch
     * has missed copies of connections.
     */
    record SetFailedNodes(SortedSet<NodeId> nodes) implements Command {
        public SetFailedNodes {
            nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
        }
    }

    /** Records the nodes that did not confirm step 1 of a planned change in time. */
    record RecordUnconfirmed(SortedSet<NodeId> nodes) implements Command {
        public RecordUnconfirmed {
            nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
        }
    }

    /**
     * A client's write, with its request ID and preconditions.
     *
     * @param origin the request ID, preconditions and audit information
     * @param command the command to apply; not itself a {@code Requested}
     */
    record Requested(Origin origin, Command command) implements Command {
        /** Rejects nested requests. */
        public Requested {
            if (command instanceof Requested) {
                throw new IllegalArgumentException("a write can have only one origin");
            }
        }

        /** Returns a copy with the given proposal time. */
        public Requested withStampMillis(long millis) {
            return new Requested(origin.withStampMillis(millis), command);
        }
    }

    /**
     * Lets a pool's next generation bypass guards.
     *
     * @param override the guards and the pool's current generation; rejected if the generation has changed
     */
    record OverrideGuards(String pool, GuardOverride override) implements Command {}

    /**
     * Fences the primary of a single-primary pool and names its successor. The configuration revision does not change.
     *
     * @param generation the pool's current generation; rejected if it has changed
     */
    record PromoteMember(String pool, String member, long generation) implements Command {}

    /**
     * Records that every node forwards a converted single-primary pool only under its lease.
     *
     * @param generation the pool's current generation, which all nodes have verified; rejected if it has changed
     */
    record ConfirmLeases(int poolId, long generation) implements Command {}

    /** Records that the leases whose terms a configuration revision ended have expired. */
    record EndFormerLeases(long revision) implements Command {}

    /**
     * Forces a member up or down for a limited time, regardless of the nodes' observations.
     *
     * @param health the forced health
     * @param durationMillis the duration on the replicated clock, within the limits of {@link MemberTimers.Hold}
     * @param reason free text
     */
    record HoldMember(String pool, String member, Health health, long durationMillis, String reason) implements Timed {}

    /** Ends a hold. */
    record ReleaseMember(String pool, String member) implements Timed {}

    /**
     * Drains a member, optionally with a deadline.
     *
     * @param deleteAfterMillis the delay on the replicated clock after which the member is deleted; empty to keep it
     */
    record DrainMember(String pool, String member, OptionalLong deleteAfterMillis) implements Timed {}

    /**
     * Enables a member and ramps it up to its full weight.
     *
     * @param lengthMillis the duration of the ramp on the replicated clock
     * @param steps the number of steps, 1..{@value MemberTimers.Ramp#STEPS_MAX}
     */
    record RampMember(String pool, String member, long lengthMillis, int steps) implements Timed {}

    /**
     * Raises an enabled member's weight and ramps up to it from the current ceiling.
     *
     * @param weight the new weight, above the current ceiling
     * @param lengthMillis the duration of the ramp on the replicated clock
     * @param steps the number of steps, 1..{@value MemberTimers.Ramp#STEPS_MAX}
     */
    record RampWeight(String pool, String member, int weight, long lengthMillis, int steps) implements Timed {}

    /**
     * Applies one step of a run, such as a deploy, to all the members or to none.
     *
     * @param run the ID of the run
     * @param members qualified by their pools: {@code web/be1}
     */
    record StepMemberRun(String run, List<String> members, RunAction action) implements Command {
        public StepMemberRun {
            members = List.copyOf(members);
        }
    }

    /**
     * Advances the replicated clock and fires the member timers that are due.
     *
     * @param millis milliseconds since 1970; an earlier time does not move the clock
     */
    record AdvanceClock(long millis) implements Command {
        /** Returns a command with the later of the two times. */
        public AdvanceClock atLeast(long other) {
            return new AdvanceClock(Math.max(millis, other));
        }
    }

    /** Returns the command with the time of its proposal, if it records one. The planners have no clock. */
    default Command proposedAt(long millis) {
        return switch (this) {
            case CommitGeneration commit -> commit.withAtMillis(millis);
            case SyncDiscovered sync -> sync.withAtMillis(millis);
            case OnWebhooks(var command) -> new OnWebhooks(command.proposedAt(millis));
            case TrackSlots(var planned) -> new TrackSlots(planned.withAtMillis(millis));
            case AssignVips assign -> new AssignVips(assign.assignments(), assign.lost(), assign.reason(), millis);
            default -> this;
        };
    }

    /** Replaces a pool's health monitor. */
    static UpdatePool setPoolMonitor(String pool, HealthMonitor monitor) {
        return new UpdatePool(pool, PoolFields.MONITOR.to(monitor));
    }

    /** Replaces a pool's guard settings. */
    static UpdatePool setPoolGuards(String pool, PoolGuards guards) {
        return new UpdatePool(pool, PoolFields.GUARDS.to(guards));
    }

    /** Sets the number of eligible members that an empty pool needs to recover. */
    static UpdatePool setMinEligible(String pool, int minEligible) {
        return new UpdatePool(pool, PoolFields.MIN_ELIGIBLE.to(minEligible));
    }

    /** Links a pool to another pool's members, or unlinks it and keeps the current members. */
    static UpdatePool setPoolFollow(String pool, Optional<FollowedPool> follow) {
        return new UpdatePool(pool, PoolFields.FOLLOW.to(follow));
    }

    /** Drains or enables a member. */
    static UpdateMember setMemberAdmin(String pool, String member, AdminState admin) {
        return new UpdateMember(pool, member, MemberFields.ADMIN.to(admin));
    }

    /** Sets a member's weight, 0..1000. */
    static UpdateMember setMemberWeight(String pool, String member, int weight) {
        return new UpdateMember(pool, member, MemberFields.WEIGHT.to(weight));
    }

    /** Caps a member's effective weight, 0..weight, without changing the base of the table. */
    static UpdateMember setMemberCeiling(String pool, String member, int ceiling) {
        return new UpdateMember(pool, member, MemberFields.CEILING.to(ceiling));
    }

    /** Sets or clears a member's static MAC address. */
    static UpdateMember setMemberMac(String pool, String member, Optional<MacAddress> mac) {
        return new UpdateMember(pool, member, MemberFields.STATIC_MAC.to(mac));
    }
}
