package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.service.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the status that a member has on each port of its service. */
public final class MemberPorts {
    private MemberPorts() {}

    /** Returns the status in the member's own pool, then that in each port pool. */
    public static Stream<MemberStatus> all(MemberStatus server) {
        return Stream.concat(Stream.of(server), server.getOtherPortsList().stream());
    }

    /** Returns for example {@code 443→8443 down; 80→8080 serving}. */
    public static Cell states(MemberStatus server) {
        return states(server, MemberStatus::getPortsList);
    }

    /** Returns the same with other names for the ports of each pool. */
    public static Cell states(MemberStatus server, Function<MemberStatus, List<String>> names) {
        SortedMap<MemberState, List<String>> ports = new TreeMap<>();
        all(server)
                .forEach(copy -> names.apply(copy)
                        .forEach(port -> ports.computeIfAbsent(MemberState.of(copy), _ -> new ArrayList<>())
                                .add(port)));
        return new Cell(
                ports.entrySet().stream()
                        .map(state -> String.join(",", state.getValue()) + " "
                                + state.getKey().display().getText())
                        .collect(Collectors.joining("; ")),
                ports.isEmpty()
                        ? Cell.Tone.PLAIN
                        : Cell.of(ports.firstKey().display()).tone());
    }
}
