package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberStatus;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The members that are out of service for one execution of the command.
 *
 * @param members not empty, and none of a linked pool
 */
record Turn(List<MemberStatus> members) {
    Turn {
        members = List.copyOf(members);
    }

    /**
     * Groups members into turns, in the order of their pools and names. Turns that take no traffic come first: they cost
     * no capacity, and may return the capacity that the others need. Turns with a primary come last, so that one switchover
     * is enough.
     */
    static List<Turn> of(List<MemberStatus> members, Function<Member, String> group, RunTargets targets) {
        return members.stream()
                .sorted(Comparator.comparing(
                                (MemberStatus status) -> status.getMember().getPool())
                        .thenComparing(status -> status.getMember().getName()))
                .collect(Collectors.groupingBy(
                        status -> group.apply(status.getMember()), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(Turn::new)
                .sorted(Comparator.comparing(Turn::serves).thenComparing(turn -> turn.hasPrimary(targets)))
                .toList();
    }

    static MemberPath path(Member member) {
        return new MemberPath(member.getPool(), member.getName());
    }

    /** Returns the member's IP address, without port or brackets. */
    static String host(Member member) {
        return HostPort.parse("address", member.getAddress()).address().toString();
    }

    private boolean serves() {
        return members.stream().anyMatch(status -> status.getEffectiveWeight() > 0);
    }

    private boolean hasPrimary(RunTargets targets) {
        return members.stream()
                .anyMatch(status -> status.getEffectiveWeight() > 0
                        && targets.pool(path(status.getMember())).getSinglePrimary());
    }

    /** Returns true if an earlier run has left one of the members drained. */
    boolean wasLeftDrained() {
        return members.stream().anyMatch(status -> status.getTimers().getClaim().getDrainedByRun());
    }

    List<MemberPath> paths() {
        return members.stream().map(status -> path(status.getMember())).toList();
    }

    /** Returns the variables that describe this turn to the command. */
    Map<String, String> environment(String run) {
        Member first = members.getFirst().getMember();
        return Map.of(
                "LB_RUN", run,
                "LB_POOL", first.getPool(),
                "LB_MEMBER", first.getName(),
                "LB_ADDRESS", first.getAddress(),
                "LB_HOST", host(first),
                "LB_PORT", first.getAddress().substring(first.getAddress().lastIndexOf(':') + 1),
                "LB_MEMBERS", join(" ", member -> path(member).toString()),
                "LB_HOSTS", join(" ", Turn::host));
    }

    private String join(String separator, Function<Member, String> value) {
        return members.stream()
                .map(MemberStatus::getMember)
                .map(value)
                .distinct()
                .collect(Collectors.joining(separator));
    }

    /** Returns the members' paths. */
    @Override
    public String toString() {
        return join(", ", member -> path(member).toString());
    }
}
