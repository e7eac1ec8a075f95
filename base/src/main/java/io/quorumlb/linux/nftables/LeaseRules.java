package io.quorumlb.linux.nftables;

import static io.quorumlb.linux.nftables.NftExpression.LINK_HEADER;
import static io.quorumlb.linux.nftables.NftExpression.META_PRIORITY;
import static io.quorumlb.linux.nftables.NftExpression.META_PROTOCOL;
import static io.quorumlb.linux.nftables.NftExpression.loadConstant;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.nftables.NftSet.KeyPart;
import io.quorumlb.linux.socket.PacketSocket;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.LeaseUpdate.Clocks;
import io.quorumlb.net.LeaseUpdate.Grant;
import io.quorumlb.net.MacAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The rules of the lease gate for one list of grants. Renewals alternate between two banks of set elements. A bank has a
 * clock for each length and a <em>confirmation</em>, and a request passes if one bank has both.
 *
 * @param clocks names the clocks of both banks
 * @param secret random; authenticates the commands, and names the confirmations, so that no other rules can use them
 * @param tags the granted tags
 */
record LeaseRules(Clocks clocks, long secret, Map<Exit, List<MacAddress>> tags) {
    /** The clocks and confirmations. Each has its own timeout, which the kernel compares for every packet. */
    static final NftSet BANKS = new NftSet(
            "banks", List.of(KeyPart.PRIORITY, KeyPart.PRIORITY, KeyPart.ETHER_TYPE), 16_384, Duration.ofSeconds(1));

    /**
     * The end of every key. {@code nft list} saves an element with its remaining time, so loading a listing would restart
     * the lease. But {@code nft} takes these two bytes for the padding of an EtherType, and restores them as zeros.
     */
    private static final short UNLISTED = -1;

    private static final short ARPHRD_ETHER = 1;
    private static final int MAC_BYTES = 6;
    private static final int SOURCE_AT = 6;
    private static final int KEY_BYTES = 12;
    private static final int REGISTER = 0;

    /** The first of a key's three registers. */
    private static final int KEY = REGISTER + 1;

    enum Bank {
        FIRST,
        SECOND;

        Bank other() {
            return this == FIRST ? SECOND : FIRST;
        }
    }

    /** The part of a grant that needs rules of its own. */
    record Exit(Duration length, int interfaceIndex, MacAddress source) {}

    /** Groups the tags of some grants. */
    static Map<Exit, List<MacAddress>> tagsByExit(List<Grant> grants) throws LinuxException {
        Map<String, Integer> indexes = new HashMap<>();
        Map<Exit, List<MacAddress>> tags = new LinkedHashMap<>();
        for (Grant grant : grants) {
            Integer index = indexes.get(grant.port());
            if (index == null) {
                index = NetworkInterfaces.index(grant.port());
                indexes.put(grant.port(), index);
            }
            tags.computeIfAbsent(new Exit(grant.length(), index, grant.source()), _ -> new ArrayList<>())
                    .add(grant.tag());
        }
        return tags;
    }

    /** Returns the elements that start the clocks of the first bank. */
    static List<NftElement> firstClocks(Clocks clocks) {
        return clocks.lengths().stream()
                .map(length -> new NftElement(clockKey(clocks, Bank.FIRST, length), Optional.of(length)))
                .toList();
    }

    /** Returns the element that confirms a bank. */
    NftElement confirmation(Bank bank) {
        return new NftElement(confirmationKey(bank), Optional.of(longest()));
    }

    /** Returns the command that removes a bank's confirmation and restarts one clock. A rule has no room for all 29. */
    byte[] restartCommand(Bank bank, Duration length) {
        return key(secret, bank, number(clocks, length));
    }

    /** Returns the command that confirms a bank. */
    byte[] confirmCommand(Bank bank) {
        return confirmationKey(bank);
    }

    /** Returns the chain without grants. */
    static NftChain closedChain() throws LinuxException {
        return gate(List.of());
    }

    /** Returns the chain. Its first rules refer to the {@link #literals}, in their order. */
    NftChain chain() throws LinuxException {
        List<List<NftExpression>> rules = new ArrayList<>();
        for (Exit exit : tags.keySet()) {
            for (Bank bank : Bank.values()) {
                rules.add(forwardRule(exit, bank, rules.size()));
            }
        }
        for (Bank bank : Bank.values()) {
            clocks.lengths().forEach(length -> rules.add(restartRule(bank, length)));
            rules.add(commandRule(
                    confirmCommand(bank),
                    List.of(loadKey(confirmationKey(bank)), NftExpression.update(BANKS, KEY, longest()))));
        }
        // A command that failed must not reach the switch.
        List<NftExpression> failed = requireCommandFrame();
        failed.add(NftExpression.accept());
        rules.add(failed);
        return gate(rules);
    }

    /** Returns each exit's tags once per bank, because a literal belongs to one rule. */
    List<List<NftElement>> literals() {
        return tags.values().stream()
                .map(group -> group.stream()
                        .map(tag -> new NftElement(bytes(tag.value(), MAC_BYTES), Optional.empty()))
                        .toList())
                .flatMap(literal -> Arrays.stream(Bank.values()).map(_ -> literal))
                .toList();
    }

    /**
     * Reads the clock before the confirmation, and {@link #restartRule} writes in the opposite order. A request on another
     * CPU therefore cannot combine a new clock with an old confirmation.
     */
    private List<NftExpression> forwardRule(Exit exit, Bank bank, int literal) {
        List<NftExpression> rule = requireEthernet();
        rule.add(NftExpression.loadPayload(LINK_HEADER, SOURCE_AT, MAC_BYTES, REGISTER));
        rule.add(NftExpression.requireInLiteral(literal, REGISTER));
        rule.addAll(listedLoads(META_PROTOCOL));
        rule.add(loadKey(clockKey(clocks, bank, exit.length)));
        rule.add(NftExpression.requireIn(BANKS, KEY));
        rule.add(loadKey(confirmationKey(bank)));
        rule.add(NftExpression.requireIn(BANKS, KEY));
        rule.addAll(setSource(exit.source.value()));
        rule.addAll(forwardTo(exit.interfaceIndex));
        return rule;
    }

    private List<NftExpression> restartRule(Bank bank, Duration length) {
        return commandRule(
                restartCommand(bank, length),
                List.of(
                        loadKey(confirmationKey(bank)),
                        NftExpression.delete(BANKS, KEY),
                        loadKey(clockKey(clocks, bank, length)),
                        NftExpression.update(BANKS, KEY, length)));
    }

    private static List<NftExpression> commandRule(byte[] command, List<NftExpression> actions) {
        List<NftExpression> rule = requireCommandFrame();
        rule.addAll(listedLoads(META_PRIORITY));
        rule.add(NftExpression.loadPayload(
                LINK_HEADER, LeaseFrames.COMMAND_AT - Integer.BYTES, Integer.BYTES + KEY_BYTES, REGISTER));
        for (int at = 0; at < KEY_BYTES; at += Integer.BYTES) {
            rule.add(NftExpression.require(
                    KEY + at / Integer.BYTES, Arrays.copyOfRange(command, at, at + Integer.BYTES)));
        }
        rule.addAll(listedLoads(META_PROTOCOL));
        rule.addAll(actions);
        rule.addAll(setSource(LeaseFrames.EXECUTED));
        rule.add(NftExpression.accept());
        return rule;
    }

    /** The switch sends only IP to the gate, and a local process needs {@code CAP_NET_RAW} for another EtherType. */
    private static List<NftExpression> requireCommandFrame() {
        List<NftExpression> rule = requireEthernet();
        rule.add(NftExpression.loadPayload(LINK_HEADER, LeaseFrames.ETHER_TYPE_AT, Short.BYTES, REGISTER));
        rule.add(NftExpression.require(REGISTER, bytes(PacketSocket.LEASE_ETHER_TYPE, Short.BYTES)));
        return rule;
    }

    /** Starts a rule. Without this, {@code nft} lists the addresses in a form that it cannot load again. */
    private static List<NftExpression> requireEthernet() {
        byte[] type = ByteBuffer.allocate(Short.BYTES)
                .order(ByteOrder.nativeOrder())
                .putShort(ARPHRD_ETHER)
                .array();
        return new ArrayList<>(List.of(
                NftExpression.loadMeta(NftExpression.META_IIFTYPE, REGISTER), NftExpression.require(REGISTER, type)));
    }

    /**
     * {@code nft} has no syntax for a constant key. Keys and commands therefore overwrite these loads, from the register
     * before them. A listing shows only the loads. The priority is 0 behind a veth pair, so rules that are restored from a
     * listing match no element and no command.
     */
    private static List<NftExpression> listedLoads(int last) {
        return List.of(
                NftExpression.loadMeta(META_PRIORITY, KEY),
                NftExpression.loadMeta(META_PRIORITY, KEY + 1),
                NftExpression.loadMeta(last, KEY + 2));
    }

    private static NftExpression loadKey(byte[] key) {
        return loadConstant(
                ByteBuffer.allocate(Integer.BYTES + KEY_BYTES)
                        .put(Integer.BYTES, key)
                        .array(),
                REGISTER);
    }

    /** The last rule returns all other frames to the switch. */
    private static NftChain gate(List<List<NftExpression>> first) throws LinuxException {
        List<List<NftExpression>> rules = new ArrayList<>(first);
        rules.add(forwardTo(NetworkInterfaces.index(LeaseUpdate.GATE)));
        return new NftChain("gate", new TreeSet<>(List.of(LeaseUpdate.GATE)), 0, NftChain.DROP, rules);
    }

    private static List<NftExpression> setSource(long mac) {
        return List.of(
                loadConstant(bytes(mac, MAC_BYTES), REGISTER),
                NftExpression.storePayload(LINK_HEADER, SOURCE_AT, MAC_BYTES, REGISTER));
    }

    private static List<NftExpression> forwardTo(int interfaceIndex) {
        return List.of(loadConstant(interfaceIndex, REGISTER), NftExpression.forward(REGISTER));
    }

    private Duration longest() {
        return clocks.lengths().isEmpty() ? BANKS.timeout() : clocks.lengths().getLast();
    }

    private byte[] confirmationKey(Bank bank) {
        return key(secret, bank, 0);
    }

    private static byte[] clockKey(Clocks clocks, Bank bank, Duration length) {
        return key(clocks.nonce(), bank, number(clocks, length));
    }

    /** Numbers the clocks from 1. */
    private static int number(Clocks clocks, Duration length) {
        return 1 + List.copyOf(clocks.lengths()).indexOf(length);
    }

    private static byte[] key(long name, Bank bank, int number) {
        return ByteBuffer.allocate(KEY_BYTES)
                .putLong(name)
                .put((byte) (bank == Bank.FIRST ? 0 : 1))
                .put((byte) number)
                .putShort(UNLISTED)
                .array();
    }

    private static byte[] bytes(long value, int length) {
        return Arrays.copyOfRange(NftExpression.networkOrder(value), Long.BYTES - length, Long.BYTES);
    }
}
