package io.quorumlb.linux.nftables;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.NetworkDevice;
import io.quorumlb.net.SlotMark;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The nftables table that writes the {@link SlotMark} of each IP packet before the kernel datapath receives it.
 *
 * @param ports the bridge's ports whose packets are marked
 * @param hostInterfaces the interfaces through which the switch passes packets to the host. The mark is cleared there,
 *     because the host's firewall and routing rules would take it for one of theirs
 */
public record SlotMarkRule(SortedSet<String> ports, SortedSet<String> hostInterfaces) {
    /** The name of the table, in the netdev family. */
    public static final String NAME = "quorumlb_slots";

    private static final NftTable TABLE = new NftTable(NAME);

    /** The mark is written after other chains have run, and cleared before they do. */
    private static final int PRIORITY = 500;

    private static final int PORTS_BYTES = 4;
    private static final int FIELDS_REGISTER = 0;
    private static final int HASHES_REGISTER = 10;
    static final int MARK_REGISTER = 12;

    public SlotMarkRule {
        ports = Collections.unmodifiableSortedSet(new TreeSet<>(ports));
        hostInterfaces = Collections.unmodifiableSortedSet(new TreeSet<>(hostInterfaces));
    }

    /** Atomically replaces the table. Interfaces that do not exist are left out. */
    public void load() throws LinuxException {
        TABLE.load(chains(), "loading nftables table " + NAME);
    }

    /** Reads the table back and describes the difference; empty if there is none. */
    public String drift() throws LinuxException {
        return TABLE.drift(chains());
    }

    /** Returns whether the table exists; false on a kernel without nftables. */
    public static boolean isLoaded() throws LinuxException {
        return TABLE.exists();
    }

    /** Removes the table if it exists. */
    public static void remove() throws LinuxException {
        if (isLoaded()) {
            TABLE.remove();
        }
    }

    List<NftChain> chains() throws LinuxException {
        List<NftExpression> clear = List.of(
                NftExpression.loadMeta(NftExpression.META_MARK, MARK_REGISTER),
                NftExpression.and(MARK_REGISTER, SlotMark.MARKER),
                NftExpression.require(MARK_REGISTER, NftExpression.hostOrder(SlotMark.MARKER)),
                NftExpression.loadConstant(0, MARK_REGISTER),
                NftExpression.storeMeta(NftExpression.META_MARK, MARK_REGISTER));
        return Stream.of(
                        new NftChain(
                                "to_switch",
                                existing(ports),
                                PRIORITY,
                                NftChain.ACCEPT,
                                rules(List.of(), List.of(NftExpression.accept()))),
                        new NftChain("to_host", existing(hostInterfaces), -PRIORITY, NftChain.ACCEPT, List.of(clear)))
                .filter(chain -> !chain.interfaces().isEmpty())
                .toList();
    }

    static SortedSet<String> existing(SortedSet<String> interfaces) throws LinuxException {
        SortedSet<String> found = new TreeSet<>();
        for (String name : interfaces) {
            NetworkDevice.find(name).ifPresent(_ -> found.add(name));
        }
        return found;
    }

    /** Returns the marking rules of IPv4 and IPv6, each between the given expressions. */
    static List<List<NftExpression>> rules(List<NftExpression> before, List<NftExpression> after) {
        return Stream.of(marking(0x0800, 12, 4), marking(0x86dd, 8, 16))
                .map(rule ->
                        Stream.of(before, rule, after).flatMap(List::stream).toList())
                .toList();
    }

    private static List<NftExpression> marking(int etherType, int sourceAt, int addressBytes) {
        int addressRegisters = addressBytes / Integer.BYTES;
        int markerBeforeShift = SlotMark.MARKER << SlotMark.CONNECTION_SHIFT;
        return List.of(
                NftExpression.loadMeta(NftExpression.META_PROTOCOL, FIELDS_REGISTER),
                NftExpression.require(FIELDS_REGISTER, new byte[] {(byte) (etherType >>> 8), (byte) etherType}),
                // The kernel has a fast path for loads of up to four bytes.
                NftExpression.loadPayload(NftExpression.NETWORK_HEADER, sourceAt, addressBytes, FIELDS_REGISTER),
                NftExpression.loadPayload(
                        NftExpression.NETWORK_HEADER,
                        sourceAt + addressBytes,
                        addressBytes,
                        FIELDS_REGISTER + addressRegisters),
                NftExpression.loadPayload(
                        NftExpression.TRANSPORT_HEADER, 0, PORTS_BYTES, FIELDS_REGISTER + 2 * addressRegisters),
                NftExpression.jhash(
                        FIELDS_REGISTER,
                        2 * addressBytes + PORTS_BYTES,
                        SlotMark.SEED,
                        1 << SlotMark.CONNECTION_SHIFT,
                        0,
                        HASHES_REGISTER),
                NftExpression.jhash(
                        FIELDS_REGISTER,
                        addressBytes,
                        SlotMark.SEED,
                        markerBeforeShift,
                        markerBeforeShift,
                        HASHES_REGISTER + 1),
                // Before Linux 6.13, a shift across two registers is the only way to combine them.
                NftExpression.shiftLeft(HASHES_REGISTER, 2 * Integer.BYTES, SlotMark.CONNECTION_SHIFT, MARK_REGISTER),
                NftExpression.storeMeta(NftExpression.META_MARK, MARK_REGISTER));
    }
}
