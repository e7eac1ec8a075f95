package io.quorumlb.consensus.discovery;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.DiscoveredMember;
import io.quorumlb.consensus.machine.edit.ClusterPortRule;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.Discovery.State;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Plans the next step from a pool's members towards its DNS records. Members are added before others are drained, and
 * no step is one that the disruption guard would hold. The plan depends on no earlier plan, so any leader can continue.
 */
public final class DiscoveryPlanner {
    private final ClusterState state;
    private final Pool pool;
    private final DnsListing listing;
    private final SortedMap<Integer, Health> health;
    private final SortedMap<MemberKey, Member> members = new TreeMap<>();
    private final List<Member> discovered;
    private final SortedSet<Integer> eligible = new TreeSet<>();
    private final SrvWeights weights;
    private final ChangeSet changes;
    private final List<String> problems = new ArrayList<>();

    private DiscoveryPlanner(
            ClusterState state,
            Pool pool,
            DnsListing listing,
            SortedMap<Integer, Health> health,
            ClusterPortRule portRule) {
        this.state = state;
        this.pool = pool;
        this.listing = listing;
        this.health = health;
        state.model().presentMembersOf(pool.id()).forEach(member -> members.put(member.key(), member));
        this.discovered = members.values().stream()
                .filter(member -> member.discovery().isPresent())
                .toList();
        state.generation(pool.id())
                .ifPresent(current -> current.eligible().forEach(member -> eligible.add(member.id())));
        this.weights = new SrvWeights(state.model(), pool, listing.listed());
        this.changes = new ChangeSet(state, pool, portRule);
    }

    /**
     * Returns the next command for a pool with a DNS name, or empty if neither a member nor the problem changes.
     *
     * @param health the verdicts and holds by member ID; an absent member is undecided
     * @param portRule the rule for the addresses that the leader knows
     */
    public static Optional<Command.SyncDiscovered> plan(
            ClusterState state,
            Pool pool,
            DnsListing listing,
            SortedMap<Integer, Health> health,
            ClusterPortRule portRule) {
        return new DiscoveryPlanner(state, pool, listing, health, portRule).plan();
    }

    private Optional<Command.SyncDiscovered> plan() {
        if (!listing.problem().isEmpty()) {
            problems.add(listing.problem());
        }
        List<Member> wanted = members.values().stream().filter(this::isWanted).toList();
        int needed = priorityReaching(
                wanted,
                member -> member.admin() == AdminState.ENABLED
                        && member.ceiling() > 0
                        && !state.reportedWeights(pool.id()).drains(member.id())
                        && health.get(member.id()) != Health.DOWN);
        activate(needed);
        // Removals come first, so that an override of the guard is not used up by a smaller change.
        remove(wanted);
        reweigh();
        add(needed);
        standBy(priorityReaching(wanted, this::serves));

        String problem = String.join("; ", problems);
        return changes.isEmpty() && problem.equals(state.discoveryProblems().getOrDefault(pool.id(), ""))
                ? Optional.empty()
                : Optional.of(changes.command(problem));
    }

    /** A static member counts if DNS lists its address, because it takes the place of the discovered one. */
    private boolean isWanted(Member member) {
        return listing.listed().containsKey(member.key())
                || (member.discovery().isPresent()
                        && !member.is(State.REMOVED)
                        && !listing.gone().contains(member.key()));
    }

    private boolean serves(Member member) {
        return eligible.contains(member.id())
                && member.acceptsTraffic()
                && member.ceiling() > 0
                && health.get(member.id()) == Health.UP;
    }

    private int priority(Member member) {
        DnsTarget target = listing.listed().get(member.key());
        return target == null ? member.discovery().orElseThrow().priority() : target.priority();
    }

    /** Returns the priority up to which {@code min_eligible} members meet the condition; the maximum if fewer do. */
    private int priorityReaching(List<Member> wanted, Predicate<Member> condition) {
        return wanted.stream()
                .filter(condition)
                .mapToInt(this::priority)
                .sorted()
                .skip(pool.minEligible() - 1L)
                .findFirst()
                .orElse(Integer.MAX_VALUE);
    }

    /** Updates priorities, restores returning members, and activates those whose priority is needed. */
    private void activate(int needed) {
        for (Member member : discovered) {
            if (isWanted(member)) {
                int priority = priority(member);
                var desired = new Discovery(
                        priority <= needed || member.is(State.ACTIVE) ? State.ACTIVE : State.STANDBY, priority);
                if (!member.discovery().equals(Optional.of(desired))) {
                    changes.add(DiscoveredMember.of(member).withDiscovery(desired));
                }
            } else if (member.is(State.REMOVED)
                    && state.timers().of(member.id()).drain().isEmpty()) {
                // An operator's drain has cancelled the deadline.
                changes.add(DiscoveredMember.of(member));
            }
        }
    }

    /** Drains the members that are gone, all at once: in steps, a truncated zone would get past the guard. */
    private void remove(List<Member> wanted) {
        List<Member> gone = discovered.stream()
                .filter(member -> !isWanted(member) && !member.is(State.REMOVED))
                .toList();
        if (gone.isEmpty()) {
            return;
        }
        long required = Math.clamp(wanted.size(), 1, pool.minEligible());
        boolean replaced = wanted.stream().filter(this::serves).count() >= required;
        // Dead members must not fill the pool and leave no room for working ones.
        boolean full = discovered.size() > DnsSource.ADDRESSES_MAX;
        List<DiscoveredMember> leaving = gone.stream()
                .filter(member -> replaced || (full && health.get(member.id()) == Health.DOWN))
                .map(member -> changes.current(member).withState(State.REMOVED))
                .toList();
        changes.addAllOrNone(leaving)
                .or(() -> replaced
                        ? Optional.empty()
                        : Optional.of("waiting until %d of the listed addresses serve%s"
                                .formatted(required, required == 1 ? "s" : "")))
                .ifPresent(reason -> report("not draining", gone.getFirst().key(), gone.size(), reason));
    }

    /** Only SRV records have weights; otherwise they are the operator's. */
    private void reweigh() {
        if (!source().usesSrv()) {
            return;
        }
        List<DiscoveredMember> changed = new ArrayList<>();
        for (Member member : discovered) {
            DnsTarget target = listing.listed().get(member.key());
            if (target != null && weights.of(target) != member.weight()) {
                changed.add(changes.current(member).withWeight(weights.of(target)));
            }
        }
        changes.addAllOrNone(changed)
                .ifPresent(reason ->
                        report("keeping the weight of", changed.getFirst().key(), changed.size(), reason));
    }

    /** Only the preferred priority starts active. The next plan activates others if they are needed. */
    private void add(int needed) {
        int preferred =
                listing.listed().values().stream().mapToInt(DnsTarget::priority).reduce(needed, Math::min);
        List<DiscoveredMember> added = new ArrayList<>();
        SortedMap<MemberKey, String> skipped = new TreeMap<>();
        listing.listed().forEach((key, target) -> {
            if (members.containsKey(key)) {
                return;
            }
            Optional<Segment> segment = state.model()
                    .segmentOf(key.address())
                    .or(() -> source().segment().flatMap(state.model()::segment))
                    .or(state.model()::routedSegment);
            if (segment.isEmpty()) {
                skipped.put(key, "the address is in no segment (dns.segment names one whose router leads to it)");
            } else if (isReserved(segment.get(), key.address())) {
                skipped.put(key, "a gateway, source, network or broadcast address cannot be a member");
            } else if (discovered.size() + added.size() >= DnsSource.MEMBERS_MAX) {
                skipped.put(
                        key,
                        "the pool has %d discovered members, which is the limit (shorten dns.drain_millis)"
                                .formatted(DnsSource.MEMBERS_MAX));
            } else {
                State initial = target.priority() <= preferred ? State.ACTIVE : State.STANDBY;
                added.add(new DiscoveredMember(
                        key, segment.get().id(), weights.of(target), new Discovery(initial, target.priority())));
            }
        });
        skipped.putAll(changes.addPossible(added));
        report("skipping", skipped);
    }

    private static boolean isReserved(Segment segment, IpAddress address) {
        return segment.nodeWith(address).isPresent()
                || (segment.contains(address)
                        && segment.network(address.family())
                                .orElseThrow()
                                .prefix()
                                .reserves(address));
    }

    /** Drains the members beyond the priority that suffices, in steps that the guard allows. */
    private void standBy(int sufficient) {
        report(
                "not returning to standby",
                changes.addPossible(discovered.stream()
                        .filter(member -> isWanted(member) && member.is(State.ACTIVE) && priority(member) > sufficient)
                        .map(member -> changes.current(member).withState(State.STANDBY))
                        .toList()));
    }

    private void report(String action, SortedMap<MemberKey, String> reasons) {
        reasons.entrySet().stream()
                .findFirst()
                .ifPresent(first -> report(action, first.getKey(), reasons.size(), first.getValue()));
    }

    private void report(String action, MemberKey first, int count, String reason) {
        problems.add(
                "%s %s%s: %s".formatted(action, first, count > 1 ? " and %d more".formatted(count - 1) : "", reason));
    }

    private DnsSource source() {
        return pool.dns().orElseThrow();
    }
}
