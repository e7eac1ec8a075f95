package io.quorumlb.ovs.flow;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An OpenFlow action. Only forms that Open vSwitch returns unchanged in a flow dump are modelled, so a desired and an
 * installed flow can be compared with {@code equals}.
 */
public sealed interface Action {
    /**
     * Sends the packet out of a port.
     *
     * @param port port number, unsigned 32 bits; never the input port, see {@link InPort}
     */
    record Output(int port) implements Action {
        /** Rejects the reserved port number that {@link InPort} represents. */
        public Output {
            if (port == Ports.OFPP_IN_PORT) {
                throw new IllegalArgumentException("use InPort to output to the input port");
            }
        }

        @Override
        public String toString() {
            return "output:" + Ports.format(port);
        }
    }

    /** Sends the packet back out of its input port. */
    record InPort() implements Action {
        @Override
        public String toString() {
            return "IN_PORT";
        }
    }

    /**
     * Writes a constant into a field.
     *
     * @param field field to write
     * @param high high word to write, zero for a field of at most 64 bits; bits outside the mask are cleared
     * @param value low word to write; bits outside the mask are cleared
     * @param maskHigh high word of the bits that change
     * @param mask low word of the bits that change; not both words are zero
     */
    record SetField(Field field, long high, long value, long maskHigh, long mask) implements Action {
        /** Checks widths and clears the bits that are not written. */
        public SetField {
            field.check("set_field value", high, value);
            field.check("set_field mask", maskHigh, mask);
            if (mask == 0 && maskHigh == 0) {
                throw new IllegalArgumentException(field.ovsName() + ": set_field mask must not be zero");
            }
            high &= maskHigh;
            value &= mask;
        }

        /** Writes the masked bits of a field of at most 64 bits. */
        public SetField(Field field, long value, long mask) {
            this(field, 0, value, 0, mask);
        }

        /** Writes the whole of a field of at most 64 bits. */
        public SetField(Field field, long value) {
            this(field, 0, value, 0, field.fullMask());
        }

        /** Returns the action that writes the whole of a field of more than 64 bits. */
        public static SetField wide(Field field, long high, long low) {
            return new SetField(field, high, low, field.fullMaskHigh(), field.fullMask());
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof SetField same
                    && field == same.field
                    && value == same.value
                    && mask == same.mask
                    && high == same.high
                    && maskHigh == same.maskHigh;
        }

        @Override
        public int hashCode() {
            return (Long.hashCode(value) * 31 + Long.hashCode(mask ^ high ^ maskHigh)) * 31 + field.hashCode();
        }

        @Override
        public String toString() {
            return "set_field:" + field.format(high, value, maskHigh, mask) + "->" + field.ovsName();
        }
    }

    /**
     * Copies bits of one field into another.
     *
     * @param source field to read
     * @param sourceOffset lowest bit read
     * @param destination field to write
     * @param destinationOffset lowest bit written
     * @param bits number of bits, 1..128, within both fields
     */
    record Move(Field source, int sourceOffset, Field destination, int destinationOffset, int bits) implements Action {
        /** Checks that the bits lie within both fields. */
        public Move {
            checkRange(source, sourceOffset, bits);
            checkRange(destination, destinationOffset, bits);
        }

        /** Copies a whole field into the low bits of one that is at least as wide. */
        public Move(Field source, Field destination) {
            this(source, 0, destination, 0, source.bits());
        }

        private static void checkRange(Field field, int offset, int bits) {
            if (offset < 0 || bits < 1 || offset + bits > field.bits()) {
                throw new IllegalArgumentException("move: bits " + offset + ".." + (offset + bits - 1) + " are not in "
                        + field.ovsName() + " of " + field.bits() + " bits");
            }
        }

        @Override
        public String toString() {
            return "move:" + range(source, sourceOffset, bits) + "->" + range(destination, destinationOffset, bits);
        }

        private static String range(Field field, int offset, int bits) {
            return field.ovsName()
                    + (bits == field.bits()
                            ? "[]"
                            : bits == 1 ? "[" + offset + "]" : "[" + offset + ".." + (offset + bits - 1) + "]");
        }
    }

    /**
     * Sends the packet to the subscribed controllers as a packet-in.
     *
     * @param bytes maximum number of packet bytes to send, 1..65535
     */
    record Controller(int bytes) implements Action {
        /** Checks the range. */
        public Controller {
            if (bytes < 1 || bytes > 0xffff) {
                throw new IllegalArgumentException("controller: bytes must be 1..65535, got " + bytes);
            }
        }

        @Override
        public String toString() {
            return "CONTROLLER:" + bytes;
        }
    }

    /**
     * Passes the packet to a group.
     *
     * @param id group ID, unsigned 32 bits
     */
    record ToGroup(int id) implements Action {
        @Override
        public String toString() {
            return "group:" + Integer.toUnsignedString(id);
        }
    }

    /**
     * Looks the packet up in another table, runs the matching actions and then continues.
     *
     * @param table 0..254
     */
    record Resubmit(int table) implements Action {
        /** Checks the range. */
        public Resubmit {
            if (table < 0 || table > FlowKey.TABLE_MAX) {
                throw new IllegalArgumentException("resubmit: table must be 0..254, got " + table);
            }
        }

        @Override
        public String toString() {
            return "resubmit(," + table + ")";
        }
    }

    /**
     * Applies a meter. Packets above its rate are dropped.
     *
     * @param id meter ID, see {@link Meter}
     */
    record ToMeter(int id) implements Action {
        @Override
        public String toString() {
            return "meter:" + id;
        }
    }

    /**
     * The {@code ct} action: passes the packet through conntrack.
     *
     * @param zone conntrack zone, 0..65535, or {@link #ZONE_IN_REGISTER}
     * @param next table to recirculate to with the conntrack fields set; {@link #NO_RECIRCULATION} continues with the
     *     next action and leaves them unset
     * @param commit whether to commit the connection
     * @param force whether to first delete an existing entry that was created in the opposite direction
     * @param onCommit actions that write the connection's mark or label; only allowed with {@code commit}
     * @param nat the address translation; anything but {@link Nat#EXISTING} requires {@code commit}
     */
    record Conntrack(int zone, int next, boolean commit, boolean force, List<Action> onCommit, Optional<Nat> nat)
            implements Action {
        /** Table number that means no recirculation. */
        public static final int NO_RECIRCULATION = 0xff;

        /** Zone number that means the low 16 bits of {@link #ZONE_REGISTER}. */
        public static final int ZONE_IN_REGISTER = -1;

        /** The only register from which a zone is read. */
        public static final Field ZONE_REGISTER = Field.REG6;

        /** Checks the ranges and copies the list. */
        public Conntrack {
            onCommit = List.copyOf(onCommit);
            if (zone < ZONE_IN_REGISTER || zone > 0xffff || next < 0 || next > NO_RECIRCULATION) {
                throw new IllegalArgumentException("ct: zone %d or table %d is out of range".formatted(zone, next));
            }
            if (!commit
                    && (force
                            || !onCommit.isEmpty()
                            || !nat.orElse(Nat.EXISTING).equals(Nat.EXISTING))) {
                throw new IllegalArgumentException("ct: force, exec and a new translation require commit");
            }
        }

        /** Creates the action without address translation. */
        public Conntrack(int zone, int next, boolean commit, boolean force, List<Action> onCommit) {
            this(zone, next, commit, force, onCommit, Optional.empty());
        }

        /** Returns this action with an address translation. */
        public Conntrack with(Nat translation) {
            return new Conntrack(zone, next, commit, force, onCommit, Optional.of(translation));
        }

        /** Looks up the packet's connection without committing it. */
        public Conntrack(int zone, int next) {
            this(zone, next, false, List.of());
        }

        /** Creates the action without the {@code force} flag. */
        public Conntrack(int zone, int next, boolean commit, List<Action> onCommit) {
            this(zone, next, commit, false, onCommit);
        }

        @Override
        public String toString() {
            String exec = onCommit.isEmpty()
                    ? ""
                    : onCommit.stream().map(Action::toString).collect(Collectors.joining(",", ",exec(", ")"));
            return "ct(" + (commit ? "commit," : "") + (force ? "force," : "")
                    + (next == NO_RECIRCULATION ? "" : "table=" + next + ",") + "zone="
                    + (zone == ZONE_IN_REGISTER ? ZONE_REGISTER.ovsName() + "[0..15]" : zone)
                    + nat.map(translation -> "," + translation).orElse("") + exec + ")";
        }
    }

    /** Clears the packet's conntrack state so that it can be looked up again. */
    record ConntrackClear() implements Action {
        @Override
        public String toString() {
            return "ct_clear";
        }
    }

    /** Runs actions on a copy of the packet and its registers, which leaves the original unchanged. */
    record Clone(List<Action> actions) implements Action {
        /** Copies the list. */
        public Clone {
            actions = List.copyOf(actions);
        }

        @Override
        public String toString() {
            return actions.stream().map(Action::toString).collect(Collectors.joining(",", "clone(", ")"));
        }
    }

    /** Pushes a whole field onto the packet's stack. */
    record Push(Field field) implements Action {
        @Override
        public String toString() {
            return "push:" + field.ovsName() + "[]";
        }
    }

    /** Pops the top of the packet's stack into a whole field. */
    record Pop(Field field) implements Action {
        @Override
        public String toString() {
            return "pop:" + field.ovsName() + "[]";
        }
    }

    /** A header that {@link Encap} adds. */
    enum Header {
        ETHERNET,
        /** A network service header (RFC 8300) with four context words. */
        NSH
    }

    /** Adds an outer header whose fields are zero. */
    record Encap(Header header) implements Action {
        @Override
        public String toString() {
            return header == Header.NSH ? "encap(nsh)" : "encap(ethernet)";
        }
    }

    /** Removes the outermost header. After an NSH, the switch recirculates the packet to parse its payload. */
    record Decap() implements Action {
        @Override
        public String toString() {
            return "decap()";
        }
    }

    /**
     * Sets a register's bit if the frame is longer than a limit, and clears it otherwise.
     *
     * @param bytes the limit with the Ethernet header, 0..65535
     */
    record CheckLarger(int bytes, Field register, int bit) implements Action {
        /** Checks the ranges. */
        public CheckLarger {
            if (bytes < 0 || bytes > 0xffff || bit < 0 || bit >= register.bits()) {
                throw new IllegalArgumentException(
                        "check_pkt_larger: length %d or bit %d is out of range".formatted(bytes, bit));
            }
        }

        @Override
        public String toString() {
            return "check_pkt_larger(%d)->%s[%d]".formatted(bytes, register.ovsName(), bit);
        }
    }

    /** Removes the outer VLAN tag. The flow must match tagged frames only. */
    record PopVlan() implements Action {
        @Override
        public String toString() {
            return "pop_vlan";
        }
    }

    /** Decrements the IP TTL and drops the packet if it expires. The flow must match ip. */
    record DecTtl() implements Action {
        @Override
        public String toString() {
            return "dec_ttl";
        }
    }

    /**
     * The packet fields that a {@link Multipath} hashes. MAC addresses are never included, so every node computes the
     * same result.
     */
    enum PacketFields {
        /** Addresses, protocol and TCP or UDP ports; symmetric. */
        SYMMETRIC_L3L4_UDP("symmetric_l3l4+udp", 3),
        /** The source address. */
        NW_SRC("nw_src", 4),
        /** Both addresses; symmetric. */
        SYMMETRIC_L3("symmetric_l3", 6);

        private final String ovsName;
        private final int number;

        PacketFields(String ovsName, int number) {
            this.ovsName = ovsName;
            this.number = number;
        }

        /** Returns the name in the syntax of {@code ovs-ofctl}. */
        public String ovsName() {
            return ovsName;
        }

        /** Returns the number on the wire. */
        public int number() {
            return number;
        }
    }

    /**
     * Writes a packet hash modulo the number of links ({@code modulo_n}) into a whole register.
     *
     * @param fields packet fields to hash
     * @param basis salt of the hash, 0..65535
     * @param maxLink highest result, number of links minus one, 0..65535
     * @param register register to write
     */
    record Multipath(PacketFields fields, int basis, int maxLink, Field register) implements Action {
        /** Checks the ranges. */
        public Multipath {
            if (basis < 0 || basis > 0xffff) {
                throw new IllegalArgumentException("multipath: basis must be 0..65535, got " + basis);
            }
            if (maxLink < 0 || maxLink > 0xffff) {
                throw new IllegalArgumentException("multipath: links must be 1..65536, got " + (maxLink + 1L));
            }
            if (maxLink >>> Math.min(register.bits(), 31) != 0) {
                throw new IllegalArgumentException(
                        "multipath: " + register.ovsName() + " is too narrow for " + maxLink);
            }
        }

        @Override
        public String toString() {
            return "multipath(" + fields.ovsName() + "," + basis + ",modulo_n," + (maxLink + 1) + ",0,"
                    + register.ovsName() + "[])";
        }
    }

    /**
     * The {@code learn} action: adds a flow, or restarts the timeout of an equal one. The switch deletes the learned
     * flows with this table and cookie when the last flow with such an action goes ({@code delete_learned}).
     *
     * @param key table and priority of the learned flow, and the constant part of its match, without masks
     * @param cookie cookie of the learned flow
     * @param matched the fields in which the learned flow also matches the packet's values
     * @param loads the actions of the learned flow: each sets its destination to the packet's value of its source, as
     *     whole fields. Without any, the learned flow drops
     * @param hardSeconds the time after the last execution at which the learned flow expires, 1..65535; 0 for never
     * @param limit bounds the number of learned flows
     */
    record Learn(
            FlowKey key, long cookie, List<Field> matched, List<Move> loads, int hardSeconds, Optional<Limit> limit)
            implements Action {
        /**
         * A bound on the flows with the learned table and cookie. At the bound the action neither adds nor changes a
         * flow. The switch counts the flows one by one for each addition.
         *
         * @param result the register with the bit that the action sets on success and clears at the bound
         */
        public record Limit(int flows, Field result, int bit) {}

        /** Rejects masked, partial and unknown fields. */
        public Learn {
            matched = List.copyOf(matched);
            loads = List.copyOf(loads);
            if (!key.match().unrecognised().isEmpty()
                    || !key.match().terms().stream().allMatch(Match.Term::isExact)) {
                throw new IllegalArgumentException("learn: every field must be matched exactly, got " + key.match());
            }
            if (!loads.stream()
                    .allMatch(load -> load.bits() == load.source().bits()
                            && load.bits() == load.destination().bits())) {
                throw new IllegalArgumentException("learn: only whole fields can be loaded, got " + loads);
            }
            if (hardSeconds < 0 || hardSeconds > 0xffff) {
                throw new IllegalArgumentException("learn: the timeout must be 0..65535 s, got " + hardSeconds);
            }
        }

        /** Learns one permanent flow that drops. */
        public Learn(FlowKey key, long cookie) {
            this(key, cookie, List.of(), List.of(), 0, Optional.empty());
        }

        /** Returns the learned flow without the parts that depend on the packet. */
        public Flow learned() {
            return new Flow(key, cookie, List.of(), new Flow.Lifetime(0, hardSeconds));
        }

        @Override
        public String toString() {
            var text = new StringBuilder("learn(table=" + key.table());
            if (hardSeconds > 0) {
                text.append(",hard_timeout=").append(hardSeconds);
            }
            text.append(",priority=%d,delete_learned,cookie=0x%x".formatted(key.priority(), cookie));
            limit.ifPresent(bound -> text.append(",limit=%d,result_dst=%s[%d]"
                    .formatted(bound.flows(), bound.result().ovsName(), bound.bit())));
            key.match().terms().forEach(term -> text.append(',').append(term));
            matched.forEach(field -> text.append(",%s[]".formatted(field.ovsName())));
            loads.forEach(load -> text.append(",load:%s[]->%s[]"
                    .formatted(load.source().ovsName(), load.destination().ovsName())));
            return text.append(')').toString();
        }
    }

    /**
     * An action found in a switch that this program never writes.
     *
     * @param bytes the whole action with its header, in hexadecimal
     */
    record Unrecognised(String bytes) implements Action {
        @Override
        public String toString() {
            return "action(" + bytes + ")";
        }
    }
}
