package io.quorumlb.linux.nftables;

import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * An nftables chain on a hook of some interfaces.
 *
 * @param interfaces at least one
 * @param priority lower numbers run first
 * @param policy {@link #ACCEPT} or {@link #DROP}
 */
record NftChain(
        String name,
        Hook hook,
        SortedSet<String> interfaces,
        int priority,
        int policy,
        List<List<NftExpression>> rules) {
    static final int DROP = 0;
    static final int ACCEPT = 1;

    private static final int NFTA_CHAIN_NAME = 3;
    private static final int NFTA_CHAIN_HOOK = 4;
    private static final int NFTA_CHAIN_POLICY = 5;
    private static final int NFTA_CHAIN_TYPE = 7;
    private static final int NFTA_HOOK_HOOKNUM = 1;
    private static final int NFTA_HOOK_PRIORITY = 2;
    private static final int NFTA_HOOK_DEVS = 4;
    private static final int NFTA_DEVICE_NAME = 1;
    private static final int NFTA_RULE_CHAIN = 2;
    private static final int NFTA_RULE_EXPRESSIONS = 4;
    private static final int NFTA_LIST_ELEM = 1;

    enum Hook {
        /** Runs after packet sockets and tc, and before a bridge or the network stack receives the packet. */
        INGRESS(0),
        /** Runs before tc, also for the frames of packet sockets. Needs Linux 5.16. */
        EGRESS(1);

        private final int number;

        Hook(int number) {
            this.number = number;
        }
    }

    /** Creates a chain on the ingress hook. */
    NftChain(String name, SortedSet<String> interfaces, int priority, int policy, List<List<NftExpression>> rules) {
        this(name, Hook.INGRESS, interfaces, priority, policy, rules);
    }

    /** Writes the attributes of the message that creates the chain. */
    void write(NetlinkBatch batch) {
        batch.attribute(NFTA_CHAIN_NAME, name)
                .nested(
                        NFTA_CHAIN_HOOK,
                        () -> batch.networkAttribute(NFTA_HOOK_HOOKNUM, hook.number)
                                .networkAttribute(NFTA_HOOK_PRIORITY, priority)
                                .nested(
                                        NFTA_HOOK_DEVS,
                                        () -> interfaces.forEach(device -> batch.attribute(NFTA_DEVICE_NAME, device))))
                .networkAttribute(NFTA_CHAIN_POLICY, policy)
                .attribute(NFTA_CHAIN_TYPE, "filter");
    }

    /** Writes the attributes of the message that creates one of its rules. */
    void writeRule(NetlinkBatch batch, List<NftExpression> rule) {
        batch.attribute(NFTA_RULE_CHAIN, name)
                .nested(
                        NFTA_RULE_EXPRESSIONS,
                        () -> rule.forEach(expression -> batch.nested(NFTA_LIST_ELEM, () -> expression.write(batch))));
    }

    /** Writes the attributes of the message that deletes all its rules. */
    void writeFlush(NetlinkBatch batch) {
        batch.attribute(NFTA_RULE_CHAIN, name);
    }

    /** Returns true if a dumped chain is this one, apart from its rules. */
    boolean matches(NetlinkAttributes dumped) {
        NetlinkAttributes found = dumped.nested(NFTA_CHAIN_HOOK);
        SortedSet<String> hooked = new TreeSet<>();
        found.nested(NFTA_HOOK_DEVS).list(NFTA_DEVICE_NAME).forEach(device -> hooked.add(device.text()));
        return dumped.text(NFTA_CHAIN_NAME).equals(name)
                && dumped.networkNumber(NFTA_CHAIN_POLICY) == policy
                && found.networkNumber(NFTA_HOOK_HOOKNUM) == hook.number
                && found.networkNumber(NFTA_HOOK_PRIORITY) == priority
                && hooked.equals(interfaces);
    }

    /** Returns true if a dump of the table's rules has exactly these rules for the chain. */
    boolean matchesRules(List<NetlinkAttributes> dumped) {
        List<List<NetlinkAttributes>> own = dumped.stream()
                .filter(rule -> rule.text(NFTA_RULE_CHAIN).equals(name))
                .map(rule -> rule.nested(NFTA_RULE_EXPRESSIONS).list(NFTA_LIST_ELEM))
                .toList();
        return pairwise(rules, own, (rule, found) -> pairwise(rule, found, NftExpression::matches));
    }

    private static <A, B> boolean pairwise(List<A> desired, List<B> found, BiPredicate<A, B> matches) {
        return desired.size() == found.size()
                && IntStream.range(0, desired.size()).allMatch(at -> matches.test(desired.get(at), found.get(at)));
    }
}
