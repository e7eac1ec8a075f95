package io.quorumlb.node.api.event;

import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.proto.v1.WatchResponse;
import java.lang.ref.WeakReference;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Converts each recent journal entry once for all watchers. A response is kept only until a GC finds it unused. */
final class SharedResponses {
    private static final int RESPONSES_MAX = 256;

    private final NavigableMap<Long, WeakReference<WatchResponse>> byIndex = new TreeMap<>();

    synchronized WatchResponse of(ChangeJournal.Entry entry) {
        WeakReference<WatchResponse> known = byIndex.get(entry.index());
        WatchResponse response = known == null ? null : known.get();
        if (response == null) {
            response = WatchCodec.toWire(entry);
            byIndex.put(entry.index(), new WeakReference<>(response));
            if (byIndex.size() > RESPONSES_MAX) {
                byIndex.pollFirstEntry();
            }
        }
        return response;
    }
}
