package io.quorumlb.linux.nftables;

import static io.quorumlb.linux.nftables.NftExpression.LINK_HEADER;
import static io.quorumlb.linux.nftables.NftExpression.META_L4PROTO;
import static io.quorumlb.linux.nftables.NftExpression.META_PRIORITY;
import static io.quorumlb.linux.nftables.NftExpression.META_PROTOCOL;
import static io.quorumlb.linux.nftables.NftExpression.NETWORK_HEADER;
import static io.quorumlb.linux.nftables.NftExpression.TRANSPORT_HEADER;
import static io.quorumlb.linux.nftables.NftExpression.loadMeta;
import static io.quorumlb.linux.nftables.NftExpression.loadPayload;
import static io.quorumlb.linux.nftables.NftExpression.require;
import static io.quorumlb.linux.nftables.NftExpression.storeMeta;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.nftables.NftSet.KeyPart;
import io.quorumlb.net.ClientRateTag;
import io.quorumlb.net.Protocol;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/**
 * The nftables table that keeps the token buckets of each client and listener, and clears the rate in the {@link
 * ClientRateTag} of a packet that finds no token. It drops nothing, and admits a client for which it has no room.
 *
 * <p>The table does not depend on the configuration. A rule's rate is constant, so a client gets one bucket for each set
 * bit of its limit: 8 and 2 per second for a limit of 10. The largest bucket that has a token pays.
 *
 * <p>The listener and the bits that remain to be tried are in the packet's priority, which the veth pair resets. A write to
 * the frame would invalidate a checksum that the network card has computed, so only a rejected frame gets one.
 */
public final class ClientRateTable {
    /** The name of the table, in the netdev family. */
    public static final String NAME = "quorumlb_clients";

    /** The capacity of each of the four sets. */
    public static final int SET_SIZE = 131_072;

    private static final NftTable TABLE = new NftTable(NAME);

    /** A bucket is full again after this time, so a client loses nothing when its element expires. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final int LISTENER_AT = 2;
    private static final int RATE_AT = 4;
    private static final int ON_LINK = 1 << (ClientRateTag.ON_LINK_BIT - 5 * Byte.SIZE);
    private static final int REGISTER = 0;

    /** The position of an address family's fields, and its sets. */
    private record Family(int etherType, int sourceAt, int addressBytes, NftSet clients, NftSet flows) {
        static Family of(String suffix, int etherType, int sourceAt, int addressBytes, KeyPart address) {
            return new Family(
                    etherType,
                    sourceAt,
                    addressBytes,
                    new NftSet("clients" + suffix, List.of(KeyPart.PRIORITY, address), SET_SIZE, TIMEOUT),
                    new NftSet(
                            "flows" + suffix,
                            List.of(KeyPart.PORT, KeyPart.PORT, address, address),
                            SET_SIZE,
                            TIMEOUT));
        }

        List<NftExpression> match() {
            return List.of(loadMeta(META_PROTOCOL, REGISTER), require(REGISTER, twoBytes(etherType)));
        }

        NftExpression loadSource(int register) {
            return loadPayload(NETWORK_HEADER, sourceAt, addressBytes, register);
        }
    }

    private static final Family IPV4 = Family.of("4", 0x0800, 12, 4, KeyPart.IPV4_ADDRESS);
    private static final Family IPV6 = Family.of("6", 0x86dd, 8, 16, KeyPart.IPV6_ADDRESS);

    private ClientRateTable() {}

    /**
     * Atomically replaces the table, which refills all buckets.
     *
     * @throws LinuxException if the veth pair is missing, or the kernel has no egress hook (before Linux 5.16)
     */
    public static void load() throws LinuxException {
        TABLE.load(
                List.of(IPV4.clients, IPV6.clients, IPV4.flows, IPV6.flows),
                chains(),
                "loading nftables table " + NAME);
    }

    /** Reads the table back and describes the difference; empty if there is none. */
    public static String drift() throws LinuxException {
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

    private static List<NftChain> chains() {
        List<List<NftExpression>> rules = new ArrayList<>();
        // Further datagrams of a flow come here until the switch has recorded the first. They need no token.
        for (Family family : List.of(IPV4, IPV6)) {
            rules.add(rule(
                    udpFlow(family), List.of(NftExpression.requireIn(family.flows, REGISTER), NftExpression.accept())));
        }
        rules.add(List.of(
                loadPayload(LINK_HEADER, LISTENER_AT, Integer.BYTES, REGISTER), storeMeta(META_PRIORITY, REGISTER)));
        for (int bit = ClientRateTag.RATE_BITS - 1; bit >= 0; bit--) {
            rules.add(bucket(1 << bit, IPV4, List.of(), List.of()));
            rules.add(bucket(1 << bit, IPV6, requireFlag(ON_LINK), List.of()));
            rules.add(bucket(1 << bit, IPV6, requireFlag(0), List.of(keepPrefix(REGISTER + 1))));
        }
        rules.add(rule(
                requireRemaining(ClientRateTag.RATE_MAX, 0),
                List.of(
                        NftExpression.loadConstant(twoBytes(0), REGISTER),
                        NftExpression.storePayload(LINK_HEADER, RATE_AT, Short.BYTES, REGISTER),
                        NftExpression.accept())));
        for (Family family : List.of(IPV4, IPV6)) {
            rules.add(rule(udpFlow(family), List.of(NftExpression.add(family.flows, REGISTER))));
        }
        return List.of(new NftChain(
                "limit_clients",
                NftChain.Hook.EGRESS,
                new TreeSet<>(List.of(ClientRateTag.SEND_PORT)),
                0,
                NftChain.ACCEPT,
                rules));
    }

    /** Returns the rule that takes a token from one bucket, or else clears the bucket's bit. */
    private static List<NftExpression> bucket(
            int rate, Family family, List<NftExpression> condition, List<NftExpression> maskAddress) {
        return rule(
                requireRemaining(-rate & ClientRateTag.RATE_MAX, rate),
                family.match(),
                condition,
                List.of(loadMeta(META_PRIORITY, REGISTER), family.loadSource(REGISTER + 1)),
                maskAddress,
                List.of(
                        NftExpression.requireOverRate(family.clients, REGISTER, rate),
                        loadMeta(META_PRIORITY, REGISTER),
                        NftExpression.and(REGISTER, fourBytes(~rate)),
                        storeMeta(META_PRIORITY, REGISTER)));
    }

    private static List<NftExpression> requireRemaining(int mask, int bits) {
        return List.of(
                loadMeta(META_PRIORITY, REGISTER),
                NftExpression.and(REGISTER, fourBytes(mask)),
                require(REGISTER, fourBytes(bits)));
    }

    private static List<NftExpression> requireFlag(int value) {
        return List.of(
                loadPayload(LINK_HEADER, 0, 1, REGISTER),
                NftExpression.and(REGISTER, new byte[] {ON_LINK}),
                require(REGISTER, new byte[] {(byte) value}));
    }

    /** Reduces an IPv6 address to its /64. */
    private static NftExpression keepPrefix(int register) {
        var mask = new byte[IPV6.addressBytes];
        Arrays.fill(mask, 0, Long.BYTES, (byte) 0xff);
        return NftExpression.and(register, mask);
    }

    /** Requires a datagram, and loads its ports and addresses. */
    private static List<NftExpression> udpFlow(Family family) {
        return rule(
                family.match(),
                List.of(
                        loadMeta(META_L4PROTO, REGISTER),
                        require(REGISTER, new byte[] {(byte) Protocol.UDP.number()}),
                        loadPayload(TRANSPORT_HEADER, 0, Short.BYTES, REGISTER),
                        loadPayload(TRANSPORT_HEADER, Short.BYTES, Short.BYTES, REGISTER + 1),
                        family.loadSource(REGISTER + 2),
                        loadPayload(
                                NETWORK_HEADER,
                                family.sourceAt + family.addressBytes,
                                family.addressBytes,
                                REGISTER + 2 + family.addressBytes / Integer.BYTES)));
    }

    @SafeVarargs
    private static List<NftExpression> rule(List<NftExpression>... parts) {
        List<NftExpression> all = new ArrayList<>();
        for (List<NftExpression> part : parts) {
            all.addAll(part);
        }
        return all;
    }

    private static byte[] twoBytes(int value) {
        return ByteBuffer.allocate(Short.BYTES).putShort((short) value).array();
    }

    private static byte[] fourBytes(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }
}
