package io.quorumlb.simulation;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lasting faults that begin one after another in a layout. Its name, such as {@code flat/blind:follower/host-lost:owner}, determines the whole run. */
record FaultCase(ClusterLayout layout, List<LastingFault> faults) {
    FaultCase {
        faults = List.copyOf(faults);
    }

    /** Parses a name with any number of faults, or throws an {@link IllegalArgumentException} that lists the choices. */
    static FaultCase parse(String name) {
        List<String> parts = List.of(name.split("/", -1));
        ClusterLayout layout = Names.find("the layout", parts.getFirst(), List.of(ClusterLayout.values()));
        return new FaultCase(
                layout,
                parts.stream()
                        .skip(1)
                        .map(part -> Names.find("the fault", part, LastingFault.all(layout)))
                        .toList());
    }

    /** Returns the matching single faults and ordered pairs that have something to check, without symmetric duplicates. */
    static Stream<FaultCase> matching(Pattern names) {
        return Stream.of(ClusterLayout.values())
                .flatMap(layout -> {
                    List<LastingFault> faults = LastingFault.all(layout);
                    return faults.stream()
                            .map(fault -> new FaultCase(layout, List.of(fault)))
                            .filter(single -> {
                                Matcher prefix = names.matcher(single.toString());
                                return prefix.matches() || prefix.hitEnd();
                            })
                            .flatMap(single -> Stream.concat(
                                    Stream.of(single),
                                    faults.stream()
                                            .filter(second -> canFollow(single.last(), second))
                                            .map(second -> new FaultCase(layout, List.of(single.last(), second)))));
                })
                .filter(it -> names.matcher(it.toString()).matches() && it.isCanonical() && it.hasChecks());
    }

    /** Without the premise, a pair can only test the cluster's prediction for the loss of a node. */
    private boolean hasChecks() {
        return faults.size() == 1 || last().kind() == FaultKind.HOST_LOST || new ServicePremise(this).holds();
    }

    /** Returns a fixed pseudo-random selection, which changes little when cases are added. */
    static List<FaultCase> sample(Stream<FaultCase> cases, long count) {
        return cases.map(it -> Map.entry(it.seed(), it))
                .sorted(Map.Entry.comparingByKey())
                .limit(count)
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns false if the first fault leaves nothing behind, or has already broken the part that the second one hits. */
    private static boolean canFollow(LastingFault first, LastingFault second) {
        FaultKind.Part next = second.kind().part;
        if (first.equals(second) || first.kind().isRestart() || first.kind() == FaultKind.VIP_MOVE) {
            return false;
        }
        if (next == FaultKind.Part.OTHER_POOL) {
            return first.kind().part != next;
        }
        boolean sameNode =
                first.roles().stream().anyMatch(second.roles()::contains) && second.scope() != LastingFault.Scope.ALL;
        return !sameNode
                || switch (first.kind().part) {
                    case HOST -> next == FaultKind.Part.API;
                    case CONTROLLER ->
                        next != FaultKind.Part.CONTROLLER
                                && next != FaultKind.Part.RAFT_SERVER
                                && next != FaultKind.Part.LINKS;
                    case SWITCH, RAFT_SERVER -> next != first.kind().part;
                    case API -> first.kind() != FaultKind.REMOVAL;
                    case LINKS, NETWORK, MEMBER, OTHER_POOL -> true;
                };
    }

    private boolean isCanonical() {
        var mirror = new FaultCase(
                layout, faults.stream().map(LastingFault::mirrored).toList());
        return !layout.roles().contains(NodeRole.OTHER) || toString().compareTo(mirror.toString()) <= 0;
    }

    /** Returns true if a fault shows only with the next change, so that neither a guard nor a prediction can know it. */
    boolean hasLatentFault() {
        return faults.stream()
                .anyMatch(fault -> fault.kind() == FaultKind.SWITCH_REJECTS || fault.kind() == FaultKind.APPLIER_HUNG);
    }

    LastingFault last() {
        return faults.getLast();
    }

    /** Returns the case that ends after a number of these faults. */
    FaultCase first(int count) {
        return new FaultCase(layout, faults.subList(0, count));
    }

    long seed() {
        return new SeededRandom(0).fork(toString()).below(Integer.MAX_VALUE);
    }

    @Override
    public String toString() {
        return layout + faults.stream().map(fault -> "/" + fault).collect(Collectors.joining());
    }
}
