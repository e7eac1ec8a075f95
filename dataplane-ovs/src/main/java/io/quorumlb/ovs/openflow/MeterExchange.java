package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.InstalledMeter;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Dumps all meters: their descriptions (first xid) and their statistics (second xid). */
final class MeterExchange implements Exchange {
    static final int XIDS = 2;

    /** A datapath holds at most 200,000 meters, which need a quarter of this limit. */
    private static final int PARTS_MAX = 1 << 10;

    private static final int METERS_MAX = 1 << 18;

    private final int firstXid;
    private final SortedMap<Integer, InstalledMeter> meters = new TreeMap<>();
    private final CompletableFuture<SortedMap<Integer, InstalledMeter>> result = new CompletableFuture<>();
    private boolean described;
    private int parts;

    MeterExchange(int firstXid) {
        this.firstXid = firstXid;
    }

    int statisticsXid() {
        return firstXid + 1;
    }

    CompletableFuture<SortedMap<Integer, InstalledMeter>> result() {
        return result;
    }

    @Override
    public boolean owns(int xid) {
        return Integer.compareUnsigned(xid - firstXid, XIDS) < 0;
    }

    @Override
    public void receive(Message message) {
        if (++parts > PARTS_MAX || meters.size() > METERS_MAX) {
            throw new MalformedMessageException(
                    "the meter dump has more than %d parts or %d meters".formatted(PARTS_MAX, METERS_MAX));
        }
        switch (message) {
            case Message.Meters(int xid, var part, boolean more)
            when xid == firstXid && !described -> {
                part.forEach(found -> meters.put(found.id(), new InstalledMeter(found.meter(), 0, 0)));
                described = !more;
            }
            case Message.MeterDrops(int xid, var part, boolean more)
            when xid == statisticsXid() && described -> {
                part.forEach(drops -> meters.computeIfPresent(
                        drops.id(), (_, known) -> new InstalledMeter(known.meter(), drops.packets(), drops.bytes())));
                if (!more) {
                    result.complete(new TreeMap<>(meters));
                }
            }
            case Message.Failure failure -> result.completeExceptionally(Exchange.rejected("the meter dump", failure));
            default -> throw Exchange.unexpected(message);
        }
    }

    @Override
    public void fail(OpenFlowException cause) {
        result.completeExceptionally(cause);
    }
}
