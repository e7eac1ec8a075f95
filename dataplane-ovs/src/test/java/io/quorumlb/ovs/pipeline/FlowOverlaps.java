package io.quorumlb.ovs.pipeline;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Match;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;

/**
 * Finds flows of one table and priority that match a common packet and treat it differently. OpenFlow leaves it
 * undefined which of them applies, so two switches with the same flows could disagree.
 */
final class FlowOverlaps {
    private FlowOverlaps() {}

    /** Returns a description of each such pair. */
    static List<String> in(List<Flow> flows) {
        List<String> found = new ArrayList<>();
        groups(flows, flow -> List.of(flow.key().table(), flow.key().priority()))
                .forEach(group -> search(group, found));
        return found;
    }

    /** Splits the flows by a field in which all compare the same bits, so that thousands of slots need no comparison. */
    private static void search(List<Flow> flows, List<String> found) {
        for (Match.Term first : flows.getFirst().key().match().terms()) {
            Field field = first.field();
            if (flows.stream()
                    .allMatch(flow -> flow.key()
                            .match()
                            .term(field)
                            .filter(term -> term.mask() == first.mask() && term.maskHigh() == first.maskHigh())
                            .isPresent())) {
                Collection<List<Flow>> parts =
                        groups(flows, flow -> flow.key().match().term(field));
                if (parts.size() > 1) {
                    parts.forEach(part -> search(part, found));
                    return;
                }
            }
        }
        for (int i = 0; i < flows.size(); i++) {
            Flow one = flows.get(i);
            for (Flow other : flows.subList(i + 1, flows.size())) {
                if (intersect(one.key().match(), other.key().match())
                        && !one.instructions().equals(other.instructions())) {
                    found.add(one + "\n  overlaps " + other);
                }
            }
        }
    }

    private static Collection<List<Flow>> groups(List<Flow> flows, Function<Flow, Object> key) {
        return flows.stream()
                .collect(groupingBy(key, LinkedHashMap::new, toList()))
                .values();
    }

    /** Two matches have a common packet unless they require different values of some bit. */
    private static boolean intersect(Match one, Match other) {
        for (Match.Term term : one.terms()) {
            if (other.term(term.field()).filter(same -> contradict(term, same)).isPresent()) {
                return false;
            }
        }
        return true;
    }

    private static boolean contradict(Match.Term one, Match.Term other) {
        return ((one.value() ^ other.value()) & one.mask() & other.mask()) != 0
                || ((one.high() ^ other.high()) & one.maskHigh() & other.maskHigh()) != 0;
    }
}
