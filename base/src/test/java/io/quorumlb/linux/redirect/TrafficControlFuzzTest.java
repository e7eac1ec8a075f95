package io.quorumlb.linux.redirect;

import static io.quorumlb.linux.netlink.NetlinkCases.bytes;
import static io.quorumlb.linux.netlink.NetlinkCases.message;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.network.NetworkDevice;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Any filter message from the kernel is parsed, skipped or rejected with an error number. */
class TrafficControlFuzzTest extends FuzzTarget {
    private static final int INDEX = 2;
    private static final U32Filter.Chain CHAIN = new U32Filter.Chain(U32Filter.Hook.INGRESS, 1, 0x0800);
    private static final TrafficControl TC = new TrafficControl(
            new NetworkDevice(INDEX, "eth0", "", Optional.empty(), 1500, true, true, 0, 0, "", false));

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(message("filter", TrafficControlFuzzTest::filters, TrafficControlFuzzTest::filter)
                .checking(TrafficControlFuzzTest::checkFilter));
    }

    private static Optional<U32Filter> filter(MemorySegment message) {
        return TrafficControl.parse(CHAIN.hook(), List.of(message)).own().stream()
                .map(TrafficControl.Installed::filter)
                .findFirst();
    }

    /** The position is left out, because the kernel assigns the handle that encodes it. */
    private static void checkFilter(U32Filter read) {
        var written = new U32Filter(read.chain(), 1, read.keys(), read.inputDevice(), read.jump(), read.action());
        U32Filter again =
                filter(MemorySegment.ofArray(bytes(TC.addRequest(written)))).orElseThrow();
        assertEquals(
                written,
                new U32Filter(again.chain(), 1, again.keys(), again.inputDevice(), again.jump(), again.action()));
    }

    private static List<byte[]> filters() {
        List<U32Filter.Match> keys = List.of(new U32Filter.Match(16, 0x0a14_0001, -1));
        var action = new U32Filter.Mirred(3, U32Filter.Hook.EGRESS, false);
        return Stream.of(
                        new U32Filter(CHAIN, 1, keys, "eth0", Optional.empty(), Optional.of(action)),
                        new U32Filter(CHAIN, 2, keys, "", Optional.of(new U32Filter.Jump(1, 16)), Optional.empty()))
                .map(filter -> bytes(TC.addRequest(filter)))
                .toList();
    }
}
