package io.quorumlb.storm.check;

import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Bounds the cluster's revision at any time by what the clients saw. Revisions order all writes, so no search for a
 * linearization is needed: the only candidate is given, and the rules compare it with real time.
 */
final class RevisionOrder {
    private final Floor cluster = new Floor();
    private final Map<String, Floor> nodes = new HashMap<>();

    /** By the start of a linearizable operation: the lowest revision that it or a later one found. */
    private final NavigableMap<Long, Long> ceilings = new TreeMap<>();

    /** A response that shows a revision to be committed. */
    record Witness(long revision, Step step) {}

    /** By time, the responses that showed a higher revision than all before. */
    private static final class Floor {
        private final NavigableMap<Long, Witness> rises = new TreeMap<>();

        Optional<Witness> before(long time) {
            return Optional.ofNullable(rises.lowerEntry(time)).map(Map.Entry::getValue);
        }

        void add(Witness witness) {
            if (rises.isEmpty()
                    || witness.revision() > rises.lastEntry().getValue().revision()) {
                rises.put(witness.step().at(), witness);
            }
        }
    }

    private record Response(long at, long revision, Optional<String> promisingNode, Supplier<Step> step) {}

    RevisionOrder(List<Write> writes, List<Read> reads, List<WatchPage> pages, CommitLog log) {
        List<Response> responses = new ArrayList<>();
        for (Write write : writes) {
            for (Call call : write.attempts()) {
                Write.revision(call)
                        .ifPresent(revision -> responses.add(new Response(
                                call.end(), revision, Optional.of(call.node()), () -> Write.answered(call))));
            }
            log.of(write).stream()
                    .filter(Commit::changesObjects)
                    .findFirst()
                    .ifPresent(commit ->
                            ceilings.merge(write.attempts().getFirst().at(), commit.revision() - 1, Math::min));
        }
        for (Read read : reads) {
            responses.add(new Response(read.call().end(), read.revision(), Optional.empty(), read::step));
            if (read.linearizable()) {
                ceilings.merge(read.call().at(), read.revision(), Math::min);
            }
        }
        pages.forEach(
                page -> responses.add(new Response(page.at(), page.revision(), Optional.of(page.node()), page::step)));
        responses.sort(Comparator.comparingLong(Response::at));
        for (Response response : responses) {
            var witness = new Witness(response.revision(), response.step().get());
            cluster.add(witness);
            response.promisingNode()
                    .ifPresent(node ->
                            nodes.computeIfAbsent(node, _ -> new Floor()).add(witness));
        }
        long lowest = Long.MAX_VALUE;
        for (Map.Entry<Long, Long> entry : ceilings.descendingMap().entrySet()) {
            lowest = Math.min(lowest, entry.getValue());
            entry.setValue(lowest);
        }
    }

    /** Returns the highest revision that any client had seen before a time. */
    Optional<Witness> floor(long time) {
        return cluster.before(time);
    }

    /** Returns the highest revision that a node had acknowledged or reported in a watch before a time. */
    Optional<Witness> floor(String node, long time) {
        return Optional.ofNullable(nodes.get(node)).flatMap(floor -> floor.before(time));
    }

    /** Returns a revision that the cluster had not passed at a time; empty if no later operation shows one. */
    Optional<Long> ceiling(long time) {
        return Optional.ofNullable(ceilings.higherEntry(time)).map(Map.Entry::getValue);
    }
}
