package io.quorumlb.linux.nftables;

import io.quorumlb.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.SortedSet;
import java.util.TreeSet;

/** Encodes the netlink request of {@link SlotMarkRule#load}, for a benchmark that sends it to another kernel. */
public final class SlotMarkRequest {
    private SlotMarkRequest() {}

    /** Returns the datagram that marks the packets of these interfaces, which must exist. */
    public static byte[] encode(SortedSet<String> ports) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            return new NftTable(SlotMarkRule.NAME)
                    .replacement(new SlotMarkRule(ports, new TreeSet<>()).chains())
                    .toDatagram(arena)
                    .toArray(ValueLayout.JAVA_BYTE);
        }
    }
}
