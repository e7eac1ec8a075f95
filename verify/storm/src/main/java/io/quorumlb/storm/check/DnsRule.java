package io.quorumlb.storm.check;

import io.quorumlb.proto.v1.DiscoveryState;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.check.Revisions.Revision;
import io.quorumlb.storm.history.DnsChanged;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Discovered members change only as successful DNS responses say, and equal the records at the end. */
final class DnsRule {
    private final List<DnsChanged> records;
    private final List<Finding> findings = new ArrayList<>();

    /** For each member, the index of the earliest records that explain its last change. */
    private final Map<String, Integer> explainedBy = new HashMap<>();

    private DnsRule(List<DnsChanged> records) {
        this.records = records;
    }

    static List<Finding> check(Run run) {
        var rule = new DnsRule(run.history.all(DnsChanged.class).stream()
                .filter(change -> !change.members().isEmpty())
                .toList());
        // An Export omits discovered members, so only watches without a hole show all of them.
        if (!rule.records.isEmpty()
                && run.log.ranges().size() == 1
                && !run.revisions.known().isEmpty()) {
            run.revisions.forEachChange(rule::checkChange);
            if (run.history.end().filter(end -> end.error().isEmpty()).isPresent()) {
                rule.checkEnd(List.copyOf(run.revisions.known()).getLast());
            }
        }
        return rule.findings;
    }

    private void checkChange(Revision before, Revision after) {
        List<String> old = active(before);
        List<String> now = active(after);
        Stream.concat(old.stream(), now.stream())
                .filter(member -> old.contains(member) != now.contains(member))
                .forEach(member -> explain(member, now.contains(member), after));
    }

    private void explain(String member, boolean added, Revision change) {
        for (int i = explainedBy.getOrDefault(member, 0);
                i < records.size() && records.get(i).at() <= change.time().to();
                i++) {
            if (records.get(i).members().contains(member) == added) {
                explainedBy.put(member, i);
                return;
            }
        }
        findings.add(Finding.certain(
                Rule.DNS,
                "%s was %s without a change of the records".formatted(member, added ? "added" : "removed"),
                change.origin()));
    }

    private void checkEnd(Revision last) {
        DnsChanged served = records.getLast();
        if (!active(last).equals(served.members().stream().sorted().toList())) {
            findings.add(Finding.certain(
                    Rule.DNS,
                    "the discovered members end as " + active(last),
                    new Step(served.at(), "the records become " + served.members()),
                    last.origin()));
        }
    }

    private static List<String> active(Revision revision) {
        return revision.configuration()
                .all(Member.class)
                .filter(member -> member.getDiscovery().getState() == DiscoveryState.DISCOVERY_STATE_ACTIVE)
                .map(Member::getAddress)
                .sorted()
                .toList();
    }
}
