package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The members that are out of service for one execution of the command.
 *
 * @param members none of a linked pool
 * @param indirect the members of the run that only share a server with a selected one. The command does not see them
 */
record Turn(List<MemberStatus> members, Set<MemberPath> indirect) {
    Turn {
        members = List.copyOf(members);
        indirect = Set.copyOf(indirect);
    }

    /**
     * Groups members into turns, in the order of their pools and names. Turns that take no traffic come first: they cost
     * no capacity, and may return the capacity that the others need. Turns with a primary come last, so that one switchover
     * is enough. Members that share a server also share a turn.
     */
    static List<Turn> of(
            List<MemberStatus> members, Set<MemberPath> indirect, Function<Member, String> group, RunTargets targets) {
        Comparator<Member> order = Comparator.comparing((Member member) -> indirect.contains(path(member)))
                .thenComparing(Member::getPool)
                .thenComparing(Member::getName);
        List<MemberStatus> sorted = members.stream()
                .sorted(Comparator.comparing(MemberStatus::getMember, order))
                .toList();
        // A union-find structure over the servers and the groups.
        Map<String, String> parents = new HashMap<>();
        for (MemberStatus status : sorted) {
            Member member = status.getMember();
            String own = root(
                    parents, indirect.contains(path(member)) ? member.getAddress() : "group " + group.apply(member));
            targets.servers(member).forEach(server -> parents.put(root(parents, server), own));
        }
        return sorted.stream()
                .collect(Collectors.groupingBy(
                        status -> root(parents, status.getMember().getAddress()),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .map(together -> new Turn(together, indirect))
                .sorted(Comparator.comparing(Turn::serves).thenComparing(turn -> turn.hasPrimary(targets)))
                .toList();
    }

    private static String root(Map<String, String> parents, String key) {
        String root = key;
        while (!parents.getOrDefault(root, root).equals(root)) {
            root = parents.getOrDefault(root, root);
        }
        return root;
    }

    static MemberPath path(Member member) {
        return new MemberPath(member.getPool(), member.getName());
    }

    /** Returns the member's IP address, without port or brackets. */
    static String host(Member member) {
        return HostPort.parse("address", member.getAddress()).address().toString();
    }

    private boolean serves() {
        return members.stream().anyMatch(SpareCapacity::serves);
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

    /** Returns the members that the command is run for. */
    List<Member> selected() {
        return members.stream()
                .map(MemberStatus::getMember)
                .filter(member -> !indirect.contains(path(member)))
                .toList();
    }

    List<MemberPath> paths() {
        return paths(members);
    }

    static List<MemberPath> paths(List<MemberStatus> members) {
        return members.stream().map(status -> path(status.getMember())).toList();
    }

    /** Returns the variables that describe this turn to the command. */
    Map<String, String> environment(String run) {
        Member first = selected().getFirst();
        return Map.of(
                "LB_RUN", run,
                "LB_POOL", first.getPool(),
                "LB_MEMBER", first.getName(),
                "LB_ADDRESS", first.getAddress(),
                "LB_HOST", host(first),
                "LB_PORT", first.getAddress().substring(first.getAddress().lastIndexOf(':') + 1),
                "LB_MEMBERS", join(member -> path(member).toString()),
                "LB_HOSTS", join(Turn::host));
    }

    private String join(Function<Member, String> value) {
        return selected().stream().map(value).distinct().collect(Collectors.joining(" "));
    }

    /** Returns the members' paths. */
    @Override
    public String toString() {
        return paths().stream().map(MemberPath::toString).collect(Collectors.joining(", "));
    }
}
