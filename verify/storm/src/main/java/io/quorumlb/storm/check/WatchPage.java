package io.quorumlb.storm.check;

import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.ListChangesResponse;
import io.quorumlb.proto.v1.WatchResponse;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Event;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.history.WatchOpened;
import io.quorumlb.storm.history.WatchReceived;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * One response of {@code Watch} or {@code ListChanges}, which claims to deliver all changes in a range of the Raft log.
 *
 * @param after the index after which the range starts; empty if the response only gives the current index
 * @param index the last index of the range
 * @param revision the revision that the response states for that index
 */
record WatchPage(
        long at,
        String client,
        String node,
        OptionalLong after,
        long index,
        long revision,
        List<CommittedChange> changes) {
    static List<WatchPage> of(History history) {
        List<WatchPage> pages = new ArrayList<>();
        Map<String, WatchOpened> streams = new HashMap<>();
        for (Event event : history.events()) {
            if (event instanceof WatchOpened opened) {
                streams.put(opened.client(), opened);
            } else if (event instanceof WatchReceived(long at, String client, WatchResponse response)) {
                WatchOpened stream =
                        streams.getOrDefault(client, new WatchOpened(at, client, "", OptionalLong.empty()));
                List<CommittedChange> changes = response.getEventsCount() == 0
                        ? List.of()
                        : List.of(
                                CommittedChange.newBuilder().setChange(response).build());
                pages.add(new WatchPage(
                        at,
                        client,
                        stream.node(),
                        stream.afterIndex(),
                        response.getIndex(),
                        response.getRevision(),
                        changes));
                streams.put(client, new WatchOpened(at, client, stream.node(), OptionalLong.of(response.getIndex())));
            } else if (event instanceof Call call
                    && call.request() instanceof ListChangesRequest request
                    && call.response().orElse(request) instanceof ListChangesResponse response) {
                pages.add(new WatchPage(
                        call.end(),
                        call.client(),
                        call.node(),
                        request.hasAfterIndex() ? OptionalLong.of(request.getAfterIndex()) : OptionalLong.empty(),
                        response.getIndex(),
                        response.getRevision(),
                        response.getChangesList()));
            }
        }
        pages.sort(Comparator.comparingLong(WatchPage::at));
        return pages;
    }

    /** Returns true if the node may be behind the requested index. It then repeats that index, with its own revision. */
    boolean mayLag() {
        return after.equals(OptionalLong.of(index));
    }

    Step step() {
        List<Long> indexes =
                changes.stream().map(change -> change.getChange().getIndex()).toList();
        return new Step(
                at,
                "%s gets from %s the changes %sup to index %d (revision %d): %s"
                        .formatted(
                                client,
                                node,
                                after.isPresent() ? "after index " + after.getAsLong() + " " : "",
                                index,
                                revision,
                                indexes.isEmpty() ? "none" : Fields.brief(indexes)));
    }
}
