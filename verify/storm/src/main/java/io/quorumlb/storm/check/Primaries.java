package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.GenerationEvent;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PromoteMemberRequest;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.check.NodeFaults.Impairment;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The changes of a listener's primary, and the client errors that docs/configuration/single-primary.md allows. */
final class Primaries {
    /** A node's lease can lapse for as long as these last. */
    private static final Set<Kind> SLOW = EnumSet.of(Kind.SLOW_DISK, Kind.SLOW_NODE_LINK);

    /** A lease outlasts a shorter time without a leader. */
    private static final long STALL_MIN = 3 * SECOND / 2;

    private final Run run;
    private final Service service;
    private final MemberFaults members;
    private final TrafficPaths paths;
    private final boolean applies;
    private final List<Change> changes = new ArrayList<>();

    /** The commits of a fence and of the admission that followed it, which may be {@link Span#NEVER}. */
    private record Change(Span fence, Span admission) {
        Step origin() {
            return new Step(fence.to(), "the primary is fenced");
        }
    }

    Primaries(Service service, MemberFaults members, TrafficPaths paths, Run run) {
        this.run = run;
        this.service = service;
        this.members = members;
        this.paths = paths;
        applies = service.ever(Pool::getSinglePrimary);
        if (applies) {
            run.log
                    .commits()
                    .values()
                    .forEach(commit -> commit.events().stream()
                            .filter(event ->
                                    service.pools.contains(event.getGeneration().getPool()))
                            .forEach(event -> add(event.getGeneration(), commit.time())));
        }
    }

    private void add(GenerationEvent generation, Span time) {
        boolean fenced = !changes.isEmpty() && changes.getLast().admission().from() == Span.NEVER;
        if (generation.getEligible() == 0 && !fenced) {
            changes.add(new Change(time, Span.at(Span.NEVER)));
        } else if (generation.getEligible() > 0 && fenced) {
            changes.add(new Change(changes.removeLast().fence(), time));
        }
    }

    /** Returns the times in each of which only one member may receive packets: from one admission to the next. */
    List<Span> terms() {
        return applies ? new Span(0, Span.NEVER).without(changes.stream().map(Change::admission)) : List.of();
    }

    /** Returns the causes for which the connections of a former primary break. */
    Stream<Cause> breaks() {
        return justified()
                .map(change -> new Cause(
                        "primary changed",
                        new Span(change.fence().from(), change.admission().to()),
                        "",
                        change.origin()));
    }

    /** Returns the causes for which packets are dropped. */
    Stream<Cause> outages() {
        if (!applies) {
            return Stream.empty();
        }
        Stream<Cause> noQuorum = run.nodes.commitStalls().stream()
                .filter(stall -> stall.length() >= STALL_MIN)
                .map(stall -> new Cause(
                        "no lease",
                        stall.widen(0, Bounds.LEASE + Bounds.TOLERANCE),
                        "",
                        new Step(stall.from(), "the cluster loses its leader or its quorum")));
        return Stream.of(
                        justified().flatMap(this::fenced),
                        noQuorum,
                        run.nodes.all().stream().flatMap(this::withoutLease))
                .flatMap(causes -> causes);
    }

    /** A fence needs a failure, a change of the members or a promotion. */
    private Stream<Change> justified() {
        Stream<Span> failures =
                Stream.concat(members.all().stream().map(MemberFaults.Fault::down), members.falseVerdicts().stream());
        Stream<Span> promotions = run.writes.stream()
                .filter(write ->
                        write.request() instanceof PromoteMemberRequest it && service.pools.contains(it.getPool()))
                .map(write -> new Span(
                        write.attempts().getFirst().at(),
                        write.attempts().getLast().end()));
        List<Span> reasons = Stream.of(failures, promotions, service.memberChanges().stream())
                .flatMap(spans -> spans)
                .flatMap(
                        reason -> run
                                .nodes
                                .lag(reason, service.longest(reason, Bounds::detection), run.nodes.verdictStalls())
                                .stream())
                .toList();
        return changes.stream().filter(change -> change.fence().overlapsAny(reasons));
    }

    /** The successor waits for every node to verify the fence, or else for that node's lease. */
    private Stream<Cause> fenced(Change change) {
        Span fence = change.fence();
        boolean waits =
                run.nodes.all().stream().anyMatch(fault -> fault.span().overlaps(fence.widen(0, Bounds.FENCE_WAIT)));
        return run
                .nodes
                .lag(fence, (waits ? Bounds.FENCE_WAIT : Bounds.INSTALL) + Bounds.INSTALL, run.nodes.verdictStalls())
                .stream()
                .map(span -> new Cause("primary changed", span, "", change.origin()));
    }

    /** A node whose lease lapses drops its packets until its traffic has moved. */
    private Stream<Cause> withoutLease(Impairment fault) {
        if (fault.stale().isEmpty() && !SLOW.contains(fault.kind()) && fault.kind() != Kind.CUT_GOSSIP) {
            return Stream.empty();
        }
        Span span = fault.span().widen(0, Bounds.INSTALL + Bounds.TOLERANCE);
        long reaction = paths.isOwned(span) ? Bounds.LEASE + Bounds.FAILOVER : Bounds.WATCHDOG;
        long end = SLOW.contains(fault.kind()) || fault.kind() == Kind.CLOCK_STEP || fault.kind() == Kind.FILL_DISK
                ? span.to()
                : NodeFaults.deadline(fault.episode().active(), reaction, run.nodes.commitStalls());
        return Stream.of(new Cause(
                "no lease",
                span.intersect(new Span(span.from(), end)),
                "",
                fault.episode().began()));
    }
}
