package io.quorumlb.simulated.ovs;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Nat;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A simulated conntrack table with marks, labels and address translation. Both directions share an entry. Entries never
 * expire, no packet is invalid, and no ICMP error is related to a connection.
 */
public final class SimulatedConntrack {
    private static final int SYN_ACK = 0x12;
    private static final int TRACKED_NEW = 0x21;
    private static final int TRACKED_REPLY = 0x2a;
    private static final int SOURCE_TRANSLATED = 0x40;
    private static final int DESTINATION_TRANSLATED = 0x80;
    private static final int EPHEMERAL_FIRST = 1024;
    private static final int PORT_MAX = 0xffff;

    private static final int STATE = FieldIndex.of(Field.CT_STATE);
    /** The words of the mark and the label. */
    private static final int[] STORED = {
        FieldIndex.of(Field.CT_MARK), FieldIndex.of(Field.CT_LABEL), FieldIndex.high(Field.CT_LABEL)
    };

    /** Holds each entry under the keys of both directions. */
    private final Map<Key, Entry> entries = new HashMap<>();

    private record Endpoint(IpAddress address, int port) {}

    private record Key(int zone, long protocol, Endpoint source, Endpoint destination) {
        static Key of(int zone, long[] fields) {
            Packet packet = Packet.of(fields);
            return new Key(
                    zone,
                    packet.get(Field.IP_PROTO),
                    new Endpoint(packet.source(), packet.sourcePort()),
                    new Endpoint(packet.destination(), packet.destinationPort()));
        }

        Key reversed() {
            return new Key(zone, protocol, destination, source);
        }
    }

    private static final class Entry {
        private final Key original;
        private final Key translated;
        private final Nat.Side side;
        private final long[] stored = new long[STORED.length];

        Entry(Key original, Key translated, Nat.Side side) {
            this.original = original;
            this.translated = translated;
            this.side = side;
        }
    }

    /**
     * Executes a {@code ct} action on a packet. A SYN-ACK does not create an entry, and neither does a packet for which
     * no port is free; it stays untranslated, as in the userspace datapath.
     *
     * @param onCommit executes the nested actions
     */
    void track(Action.Conntrack action, long[] fields, Runnable onCommit) {
        Key key = Key.of(action.zone(), fields);
        boolean creates = action.commit() && (fields[FieldIndex.of(Field.TCP_FLAGS)] & SYN_ACK) != SYN_ACK;
        Optional<Entry> found = Optional.ofNullable(entries.get(key))
                .or(() -> creates ? create(key, action.nat().orElse(Nat.EXISTING)) : Optional.empty());
        clear(fields);
        fields[STATE] = TRACKED_NEW;
        found.ifPresent(entry -> {
            for (int i = 0; i < STORED.length; i++) {
                fields[STORED[i]] = entry.stored[i];
            }
            onCommit.run();
            Arrays.setAll(entry.stored, i -> fields[STORED[i]]);
            boolean reply = !key.equals(entry.original);
            fields[STATE] = reply ? TRACKED_REPLY : TRACKED_NEW;
            if (action.nat().isPresent() && entry.side != Nat.Side.NONE) {
                write(reply ? entry.original.reversed() : entry.translated, fields);
                fields[STATE] |= (entry.side == Nat.Side.SOURCE) != reply ? SOURCE_TRANSLATED : DESTINATION_TRANSLATED;
            }
        });
    }

    /** Removes the conntrack state, mark and label from a packet. */
    static void clear(long[] fields) {
        fields[STATE] = 0;
        for (int word : STORED) {
            fields[word] = 0;
        }
    }

    private Optional<Entry> create(Key key, Nat nat) {
        Optional<Entry> created = translations(key, nat)
                .filter(translated -> !entries.containsKey(translated.reversed()))
                .findFirst()
                .map(translated -> new Entry(key, translated, nat.side()));
        created.ifPresent(entry -> {
            entries.put(entry.original, entry);
            entries.put(entry.translated.reversed(), entry);
        });
        return created;
    }

    /** Returns the candidates for a new connection. A collision is resolved by another source port. */
    private static Stream<Key> translations(Key key, Nat nat) {
        if (nat.address().isEmpty()) {
            return Stream.of(key);
        }
        boolean ofSource = nat.side() == Nat.Side.SOURCE;
        IpAddress from = ofSource ? nat.address().get() : key.source().address();
        Endpoint to = ofSource
                ? key.destination()
                : new Endpoint(
                        nat.address().get(),
                        nat.firstPort() == 0 ? key.destination().port() : nat.firstPort());
        IntStream ports = ofSource && nat.firstPort() != 0
                ? IntStream.rangeClosed(nat.firstPort(), nat.lastPort())
                : IntStream.concat(IntStream.of(key.source().port()), IntStream.rangeClosed(EPHEMERAL_FIRST, PORT_MAX));
        return ports.mapToObj(port -> new Key(key.zone(), key.protocol(), new Endpoint(from, port), to));
    }

    private static void write(Key key, long[] fields) {
        boolean ipv6 = key.source().address().family() == IpFamily.IPV6;
        boolean tcp = key.protocol() == Packet.IPPROTO_TCP;
        long[] rewritten = Packet.withRegisters(fields)
                .with(ipv6 ? Field.IPV6_SRC : Field.IPV4_SRC, key.source().address())
                .with(ipv6 ? Field.IPV6_DST : Field.IPV4_DST, key.destination().address())
                .with(tcp ? Field.TCP_SRC : Field.UDP_SRC, key.source().port())
                .with(tcp ? Field.TCP_DST : Field.UDP_DST, key.destination().port())
                .values();
        System.arraycopy(rewritten, 0, fields, 0, fields.length);
    }
}
