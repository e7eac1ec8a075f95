package io.quorumlb.ovs.pipeline.counter;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.priority.ClientChoicePriority;
import io.quorumlb.ovs.pipeline.priority.DiversionPriority;
import io.quorumlb.ovs.pipeline.priority.DrainPriority;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Identifies a total that a flow's packets count towards. It depends only on the flow, whichever process installed it.
 */
public sealed interface FlowCounterKey extends Comparable<FlowCounterKey> {
    /** Packets that matched a listener, except those that a peer relayed. */
    record Received(int listenerId) implements FlowCounterKey {
        private static final Comparator<Received> ORDER = Comparator.comparingInt(Received::listenerId);
    }

    /** Packets that a listener's allow or deny list dropped. */
    record Filtered(int listenerId) implements FlowCounterKey {}

    /** Packets forwarded to a member, including those dropped later for an unresolved MAC address or an expired TTL. */
    record Forwarded(int listenerId, int memberId) implements FlowCounterKey {
        private static final Comparator<Forwarded> ORDER = (one, other) -> one.listenerId != other.listenerId
                ? Integer.compare(one.listenerId, other.listenerId)
                : Integer.compare(one.memberId, other.memberId);
    }

    /**
     * First packets of source NAT connections. They also count as {@link Forwarded}.
     *
     * @param memberId 0 for the listener's total, which outlives its members
     */
    record Opened(int listenerId, int memberId) implements FlowCounterKey {
        private static final Comparator<Opened> ORDER = (one, other) -> one.listenerId != other.listenerId
                ? Integer.compare(one.listenerId, other.listenerId)
                : Integer.compare(one.memberId, other.memberId);
    }

    /** Replies sent to clients, from any member. */
    record Replied(Reply reply) implements FlowCounterKey {
        private static final Comparator<Replied> ORDER = Comparator.comparing(Replied::reply);
    }

    /** Replies from one member. */
    record Returned(int memberId, Reply reply) implements FlowCounterKey {
        private static final Comparator<Returned> ORDER = (one, other) -> one.memberId != other.memberId
                ? Integer.compare(one.memberId, other.memberId)
                : one.reply.compareTo(other.reply);
    }

    /** A member's SYN-ACKs to the clients of a source NAT listener with a single port. They also count as {@link Returned}. */
    record Accepted(int memberId, Reply reply) implements FlowCounterKey {
        private static final Comparator<Accepted> ORDER = (one, other) -> one.memberId != other.memberId
                ? Integer.compare(one.memberId, other.memberId)
                : one.reply.compareTo(other.reply);
    }

    /** Packets of connections that predate the handover of their slots. */
    record Older(int poolId) implements FlowCounterKey {
        private static final Comparator<Older> ORDER = Comparator.comparingInt(Older::poolId);
    }

    /** Connections seen on a member that gets no new ones. Idle connections are not counted. */
    record Heard(int memberId) implements FlowCounterKey {
        private static final Comparator<Heard> ORDER = Comparator.comparingInt(Heard::memberId);
    }

    /** The number of those connections that have ended. */
    record Ended(int memberId) implements FlowCounterKey {
        private static final Comparator<Ended> ORDER = Comparator.comparingInt(Ended::memberId);
    }

    /** Echo requests to VIPs and gateway addresses that the switch replied to. */
    record Echoed() implements FlowCounterKey {}

    /** Copies of connections. */
    record Copies(CopyEvent event) implements FlowCounterKey {}

    /**
     * Dropped packets.
     *
     * @param cause the reason
     * @param table the table that dropped them
     * @param poolId their pool, 0 if the flow is not specific to a pool
     * @param memberId their member, 0 if the flow is not specific to a member
     */
    record Dropped(DropCause cause, int table, int poolId, int memberId) implements FlowCounterKey {
        private static final Comparator<Dropped> ORDER = Comparator.comparing(Dropped::cause)
                .thenComparingInt(Dropped::table)
                .thenComparingInt(Dropped::poolId)
                .thenComparingInt(Dropped::memberId);
    }

    /**
     * The source of a reply as the client sees it. A reply flow does not identify the listener.
     *
     * @param poolId the member's pool
     * @param vip the source address after translation
     * @param protocol 6 is TCP, 17 is UDP, 0 any
     * @param port the VIP's port, or the first port of a block in a range; 0 is any
     */
    record Reply(int poolId, IpAddress vip, int protocol, int port) implements Comparable<Reply> {
        private static final Comparator<Reply> ORDER = Comparator.comparingInt(Reply::poolId)
                .thenComparing(Reply::vip)
                .thenComparingInt(Reply::protocol)
                .thenComparingInt(Reply::port);

        @Override
        public int compareTo(Reply other) {
            return ORDER.compare(this, other);
        }
    }

    /** Returns the totals that a flow counts towards; empty if there are none. */
    static List<FlowCounterKey> of(Flow flow) {
        long cookie = flow.cookie();
        int table = flow.key().table();
        if (table == PipelineTable.LISTENER.id() && Cookie.isKind(cookie, Cookie.Kind.LISTENER)) {
            return List.of(new Received(Cookie.object(cookie)));
        }
        if (Cookie.isKind(cookie, Cookie.Kind.MEMBER)) {
            return flow.key()
                    .match()
                    .term(Field.REG3)
                    .map(listener -> toMember(flow, (int) listener.value(), Cookie.object(cookie)))
                    .orElse(List.of());
        }
        if (Cookie.isKind(cookie, Cookie.Kind.UN_DNAT)) {
            return reply(flow)
                    .map(reply -> fromMember(flow, Cookie.object(cookie), reply))
                    .orElse(List.of());
        }
        if (table == PipelineTable.ECHO.id() && Cookie.isKind(cookie, Cookie.Kind.ECHO)) {
            return List.of(new Echoed());
        }
        if (Cookie.isKind(cookie, Cookie.Kind.COPY)) {
            return List.of(new Copies(table == PipelineTable.SEND_COPY.id() ? CopyEvent.MADE : CopyEvent.RECEIVED));
        }
        if (Cookie.isKind(cookie, Cookie.Kind.HANDOVER) && Cookie.object(cookie) != 0) {
            return List.of(
                    DiversionPriority.SEEN.contains(flow.key()) || DrainPriority.SEEN.contains(flow.key())
                            ? new Heard(Cookie.object(cookie))
                            : new Ended(Cookie.object(cookie)));
        }
        if (countsOlder(flow.key())) {
            return List.of(new Older(Cookie.pool(cookie)));
        }
        return DropCause.of(cookie)
                .map(cause -> cause == DropCause.DENIED || cause == DropCause.NOT_ALLOWED
                        ? List.of(dropped(cause, flow), new Filtered(Cookie.object(cookie)))
                        : List.of(dropped(cause, flow)))
                .orElse(List.of());
    }

    /** Returns the total from which a flow's packets are subtracted, because a peer has counted them. */
    static Optional<FlowCounterKey> relayedOf(Flow flow) {
        return flow.key().table() == PipelineTable.RELAY_COUNT.id()
                        && Cookie.isKind(flow.cookie(), Cookie.Kind.SOURCE_NAT)
                ? Optional.of(new Received(Cookie.object(flow.cookie())))
                : Optional.empty();
    }

    /** Only the first packet of a source NAT connection chooses a destination; conntrack translates the others. */
    private static List<FlowCounterKey> toMember(Flow flow, int listener, int member) {
        boolean opens = actions(flow).stream()
                .anyMatch(action -> action instanceof Action.Conntrack conntrack
                        && conntrack
                                .nat()
                                .filter(nat -> nat.side() == Nat.Side.DESTINATION)
                                .isPresent());
        var forwarded = new Forwarded(listener, member);
        return opens ? List.of(forwarded, new Opened(listener, member), new Opened(listener, 0)) : List.of(forwarded);
    }

    private static List<FlowCounterKey> fromMember(Flow flow, int member, Reply reply) {
        return flow.key().match().term(Field.TCP_FLAGS).isPresent()
                ? List.of(new Replied(reply), new Returned(member, reply), new Accepted(member, reply))
                : List.of(new Replied(reply), new Returned(member, reply));
    }

    /** Returns true for a flow that counts the packets of connections which predate a handover. */
    private static boolean countsOlder(FlowKey key) {
        return DiversionPriority.OLDER.contains(key)
                || ClientChoicePriority.OLDER.contains(key)
                || DrainPriority.OLDER.contains(key)
                || DrainPriority.MARK_COUNTED.contains(key);
    }

    private static FlowCounterKey dropped(DropCause cause, Flow flow) {
        int member = cause == DropCause.NO_MAC || cause == DropCause.NO_SOURCE_PORT ? Cookie.object(flow.cookie()) : 0;
        return new Dropped(cause, flow.key().table(), Cookie.pool(flow.cookie()), member);
    }

    private static Optional<Reply> reply(Flow flow) {
        Match match = flow.key().match();
        // With source NAT, conntrack has already written the VIP, and the flow matches it.
        Optional<IpAddress> vip = flow.key().table() != PipelineTable.CLIENT_REPLY.id()
                ? Optional.empty()
                : match.term(Field.IPV4_SRC)
                        .<IpAddress>map(term -> new Ipv4Address((int) term.value()))
                        .or(() -> match.term(Field.IPV6_SRC).map(term -> new Ipv6Address(term.high(), term.value())));
        int protocol =
                match.term(Field.IP_PROTO).map(term -> (int) term.value()).orElse(0);
        int port = match.term(Field.TCP_SRC)
                .or(() -> match.term(Field.UDP_SRC))
                .map(term -> (int) term.value())
                .orElse(0);
        for (Action action : actions(flow)) {
            if (action instanceof Action.SetField set) {
                if (set.field() == Field.IPV4_SRC) {
                    vip = Optional.of(new Ipv4Address((int) set.value()));
                } else if (set.field() == Field.IPV6_SRC) {
                    vip = Optional.of(new Ipv6Address(set.high(), set.value()));
                } else if (set.field() == Field.TCP_SRC || set.field() == Field.UDP_SRC) {
                    port = (int) set.value();
                }
            }
        }
        int from = port;
        return vip.map(address -> new Reply(Cookie.pool(flow.cookie()), address, protocol, from));
    }

    private static List<Action> actions(Flow flow) {
        for (Instruction instruction : flow.instructions()) {
            if (instruction instanceof Instruction.ApplyActions(List<Action> actions)) {
                return actions;
            }
        }
        return List.of();
    }

    private static int rank(FlowCounterKey counted) {
        return switch (counted) {
            case Received _ -> 0;
            case Forwarded _ -> 1;
            case Replied _ -> 2;
            case Returned _ -> 3;
            case Echoed _ -> 4;
            case Dropped _ -> 5;
            case Older _ -> 6;
            case Heard _ -> 7;
            case Ended _ -> 8;
            case Copies _ -> 9;
            case Filtered _ -> 10;
            case Opened _ -> 11;
            case Accepted _ -> 12;
        };
    }

    /**
     * An arbitrary fixed order that keeps keys of one kind together. The kinds that exist for each member avoid chained
     * comparators, which C1 does not inline.
     */
    @Override
    default int compareTo(FlowCounterKey other) {
        if (getClass() != other.getClass()) {
            return Integer.compare(rank(this), rank(other));
        }
        return switch (this) {
            case Received one -> Received.ORDER.compare(one, (Received) other);
            case Forwarded one -> Forwarded.ORDER.compare(one, (Forwarded) other);
            case Opened one -> Opened.ORDER.compare(one, (Opened) other);
            case Replied one -> Replied.ORDER.compare(one, (Replied) other);
            case Returned one -> Returned.ORDER.compare(one, (Returned) other);
            case Accepted one -> Accepted.ORDER.compare(one, (Accepted) other);
            case Echoed _ -> 0;
            case Filtered one -> Integer.compare(one.listenerId(), ((Filtered) other).listenerId());
            case Copies one -> one.event().compareTo(((Copies) other).event());
            case Dropped one -> Dropped.ORDER.compare(one, (Dropped) other);
            case Older one -> Older.ORDER.compare(one, (Older) other);
            case Heard one -> Heard.ORDER.compare(one, (Heard) other);
            case Ended one -> Ended.ORDER.compare(one, (Ended) other);
        };
    }
}
