package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.Flow;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A cache of decoded flows, keyed by their wire bytes. Nearly all flows of a large dump were also in the previous one,
 * so they are neither decoded nor stored twice. A flow that is no longer dumped is evicted after a few dumps. Used by
 * one thread.
 */
final class DecodedFlowCache {
    private static final int DUMPS_RETAINED = 4;
    private static final int LOOKUPS_MIN = 1024;

    // Keys are Latin-1 strings: they compare and hash quickly, and cache their hash.
    private Map<String, Flow> recent = new HashMap<>();
    private Map<String, Flow> older = new HashMap<>();
    private long lookups;

    /**
     * Returns the flow for a description.
     *
     * @param description the bytes that describe the flow, without its counters
     * @param decoder decodes the flow on a cache miss
     */
    Flow get(byte[] description, Supplier<Flow> decoder) {
        if (++lookups > LOOKUPS_MIN + (long) DUMPS_RETAINED * recent.size()) {
            older = recent;
            recent = new HashMap<>(older.size());
            lookups = 0;
        }
        var key = new String(description, StandardCharsets.ISO_8859_1);
        Flow known = recent.get(key);
        if (known == null) {
            Flow before = older.get(key);
            known = before == null ? decoder.get() : before;
            recent.put(key, known);
        }
        return known;
    }
}
