package io.quorumlb.linux.nftables;

import static io.quorumlb.linux.nftables.NftExpression.LINK_HEADER;
import static io.quorumlb.linux.nftables.NftExpression.META_PRIORITY;
import static io.quorumlb.linux.nftables.NftExpression.loadConstant;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.nftables.NftSet.KeyPart;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.LeaseUpdate.Grant;
import io.quorumlb.net.MacAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The nftables table of the {@linkplain LeaseUpdate lease gate}. A clock is a set element with a timeout, which the kernel
 * compares for every packet. The grants are the rules of one chain.
 */
public final class LeaseTable {
    private static final NftTable TABLE = new NftTable(LeaseUpdate.TABLE);

    /** A key has the nonce and the length. Every element has its own timeout. */
    private static final NftSet CLOCKS =
            new NftSet("clocks", Collections.nCopies(3, KeyPart.PRIORITY), 16_384, Duration.ofSeconds(1));

    private static final short ARPHRD_ETHER = 1;
    private static final int MAC_BYTES = 6;
    private static final int SOURCE_AT = 6;
    private static final int REGISTER = 0;

    /** The part of a grant that needs a rule of its own. */
    private record Exit(Duration length, String port, MacAddress source) {}

    private LeaseTable() {}

    /**
     * Applies an update. The clocks first replace a table that is missing or altered.
     *
     * @throws LinuxException if the veth pair or a port is missing, or the kernel lacks {@code nft_fwd_netdev}
     */
    public static void write(LeaseUpdate update) throws LinuxException {
        switch (update) {
            case LeaseUpdate.Clocks clocks -> start(clocks);
            case LeaseUpdate.Grants grants -> grant(grants);
        }
    }

    /** Returns whether the table exists; false on a kernel without nftables. */
    public static boolean isLoaded() throws LinuxException {
        return TABLE.exists();
    }

    /** Removes the table if it exists, which ends the lease. */
    public static void remove() throws LinuxException {
        if (isLoaded()) {
            TABLE.remove();
        }
    }

    private static void start(LeaseUpdate.Clocks clocks) throws LinuxException {
        List<NftChain> closed = List.of(gate(List.of()));
        if (!TABLE.hasChains(closed) || !TABLE.hasSet(CLOCKS)) {
            TABLE.load(List.of(CLOCKS), closed, "loading nftables table " + TABLE.name());
        }
        TABLE.add(
                CLOCKS,
                clocks.lengths().stream()
                        .map(length -> new NftElement(clockKey(clocks.nonce(), length), Optional.of(length)))
                        .toList());
    }

    private static void grant(LeaseUpdate.Grants update) throws LinuxException {
        Map<Exit, List<NftElement>> tags = new LinkedHashMap<>();
        for (Grant grant : update.grants()) {
            tags.computeIfAbsent(new Exit(grant.length(), grant.port(), grant.source()), _ -> new ArrayList<>())
                    .add(new NftElement(bytes(grant.tag()), Optional.empty()));
        }
        List<List<NftExpression>> rules = new ArrayList<>();
        for (Exit exit : tags.keySet()) {
            List<NftExpression> rule = new ArrayList<>(requireEthernet());
            rule.add(NftExpression.loadPayload(LINK_HEADER, SOURCE_AT, MAC_BYTES, REGISTER));
            rule.add(NftExpression.requireInLiteral(rules.size(), REGISTER));
            rule.addAll(requireClock(clockKey(update.nonce(), exit.length)));
            rule.add(loadConstant(bytes(exit.source), REGISTER));
            rule.add(NftExpression.storePayload(LINK_HEADER, SOURCE_AT, MAC_BYTES, REGISTER));
            rule.addAll(forwardTo(exit.port));
            rules.add(rule);
        }
        TABLE.replaceRules(gate(rules), List.copyOf(tags.values()));
    }

    /** Without this, {@code nft} lists the addresses in a form that it cannot load again. */
    private static List<NftExpression> requireEthernet() {
        byte[] type = ByteBuffer.allocate(Short.BYTES)
                .order(ByteOrder.nativeOrder())
                .putShort(ARPHRD_ETHER)
                .array();
        return List.of(
                NftExpression.loadMeta(NftExpression.META_IIFTYPE, REGISTER), NftExpression.require(REGISTER, type));
    }

    /**
     * {@code nft list} saves a clock with its remaining time, so a reloaded listing would restart the lease. The key
     * therefore overwrites three loads of the packet's priority, from the register before them. A listing shows only the
     * loads, whose value is 0 behind a veth pair and matches no clock.
     */
    private static List<NftExpression> requireClock(byte[] key) {
        return List.of(
                NftExpression.loadMeta(META_PRIORITY, REGISTER + 1),
                NftExpression.loadMeta(META_PRIORITY, REGISTER + 2),
                NftExpression.loadMeta(META_PRIORITY, REGISTER + 3),
                loadConstant(
                        ByteBuffer.allocate(Integer.BYTES + key.length)
                                .putInt(0)
                                .put(key)
                                .array(),
                        REGISTER),
                NftExpression.requireIn(CLOCKS, REGISTER + 1));
    }

    /** The last rule returns all other frames to the switch. */
    private static NftChain gate(List<List<NftExpression>> grants) throws LinuxException {
        List<List<NftExpression>> rules = new ArrayList<>(grants);
        rules.add(forwardTo(LeaseUpdate.GATE));
        return new NftChain("gate", new TreeSet<>(List.of(LeaseUpdate.GATE)), 0, NftChain.DROP, rules);
    }

    private static List<NftExpression> forwardTo(String name) throws LinuxException {
        return List.of(loadConstant(NetworkInterfaces.index(name), REGISTER), NftExpression.forward(REGISTER));
    }

    private static byte[] clockKey(long nonce, Duration length) {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(nonce)
                .putInt(Math.toIntExact(length.toMillis()))
                .array();
    }

    private static byte[] bytes(MacAddress mac) {
        return Arrays.copyOfRange(NftExpression.networkOrder(mac.value()), Long.BYTES - MAC_BYTES, Long.BYTES);
    }
}
