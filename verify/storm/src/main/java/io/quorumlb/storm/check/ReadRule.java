package io.quorumlb.storm.check;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A read shows the configuration of the revision that it states. A linearizable read includes everything that any
 * client saw before, and a plain one everything that its node acknowledged or reported. The reads at the end of a run
 * thereby show that every acknowledged write is present.
 */
final class ReadRule {
    private ReadRule() {}

    static List<Finding> check(Run run) {
        List<Finding> findings = new ArrayList<>();
        for (Read read : run.reads) {
            Call call = read.call();
            (read.linearizable() ? run.order.floor(call.at()) : run.order.floor(call.node(), call.at()))
                    .filter(floor -> floor.revision() > read.revision())
                    .filter(floor -> read.linearizable()
                            || !gotNewDisk(
                                    run, call.node(), new Span(floor.step().at(), call.end())))
                    .ifPresent(floor -> findings.add(Finding.certain(
                            Rule.READS,
                            read.linearizable()
                                    ? "a linearizable read is stale"
                                    : "a read lacks a change that its node had reported",
                            floor.step(),
                            read.step())));
            run.revisions
                    .at(read.revision())
                    .ifPresent(revision -> difference(read, revision.configuration())
                            .ifPresent(difference -> findings.add(Finding.certain(
                                    Rule.READS,
                                    "a read differs from the configuration at revision %d: %s"
                                            .formatted(read.revision(), difference),
                                    revision.origin(),
                                    read.step()))));
        }
        return findings;
    }

    private static boolean gotNewDisk(Run run, String node, Span time) {
        return run.episodes.stream()
                .anyMatch(episode -> (episode.kind() == Kind.REPLACE_NODE || episode.kind() == Kind.ADD_NODE)
                        && episode.targets().contains(node)
                        && episode.span().overlaps(time));
    }

    private static Optional<String> difference(Read read, Configuration configuration) {
        Set<ObjectKey> shown = new HashSet<>();
        for (Message object : read.objects()) {
            ObjectKey key = ObjectKey.of(object);
            shown.add(key);
            Optional<Message> stored = configuration.get(key);
            if (stored.isEmpty() && !configuration.isCopy(object)) {
                return Optional.of("it shows " + key + ", which does not exist");
            }
            Message actual = Configuration.comparable(object);
            Message expected = stored.map(Configuration::comparable).orElse(actual);
            if (!actual.equals(expected)) {
                String field = Fields.differing(actual, expected).getFirst();
                return Optional.of("it shows %s with %s %s instead of %s"
                        .formatted(
                                key,
                                field,
                                Fields.brief(Fields.get(actual, field).orElse("")),
                                Fields.brief(Fields.get(expected, field).orElse(""))));
            }
        }
        return configuration.objects().entrySet().stream()
                .filter(object -> !shown.contains(object.getKey()) && mustShow(read, object.getValue()))
                .findFirst()
                .map(object -> "it lacks " + object.getKey());
    }

    private static boolean matches(String selector, Message object) {
        return Arrays.stream(selector.split(",", -1))
                .map(String::strip)
                .filter(term -> !term.isEmpty())
                .allMatch(term -> {
                    boolean negated = term.startsWith("!") || term.contains("!=");
                    String[] parts = term.replaceFirst("^!", "").split("!?=", 2);
                    Optional<Object> value = Fields.get(object, "labels." + parts[0]);
                    return negated != (parts.length == 1 ? value.isPresent() : value.equals(Optional.of(parts[1])));
                });
    }

    private static boolean mustShow(Read read, Message object) {
        if (!matches(Fields.text(read.request(), "label_selector"), object)) {
            return false;
        }
        if (read.response() instanceof ExportResponse) {
            return !(object instanceof Member member && member.hasDiscovery());
        }
        String pool = Fields.text(read.request(), "pool");
        return read.response()
                        .getDescriptorForType()
                        .getName()
                        .equals("List" + object.getDescriptorForType().getName() + "sResponse")
                && Fields.without(read.request(), List.of("pool", "page_size", "label_selector"))
                                .getSerializedSize()
                        == 0
                && Fields.text(read.response(), "next_page_token").isEmpty()
                && (pool.isEmpty() || pool.equals(Fields.text(object, "pool")));
    }
}
