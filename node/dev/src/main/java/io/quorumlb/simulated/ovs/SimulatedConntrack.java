package io.quorumlb.simulated.ovs;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.linux.conntrack.ConntrackTuple;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.hash.Tuple;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A simulated conntrack table of the userspace datapath, with zones, marks, labels, address translation, timeouts and
 * zone limits. Both directions share an entry. No ICMP error is related to a connection.
 */
public final class SimulatedConntrack {
    private static final int NEW = 0x01;
    private static final int ESTABLISHED = 0x02;
    private static final int REPLY = 0x08;
    private static final int INVALID = 0x10;
    private static final int TRACKED = 0x20;
    private static final int SOURCE_TRANSLATED = 0x40;
    private static final int DESTINATION_TRANSLATED = 0x80;
    private static final int EPHEMERAL_FIRST = 1024;
    private static final int PORT_MAX = 0xffff;

    /** The lowest ports of a range are tried first, so that a few connections suffice to reuse them. */
    private static final int PREFERRED_PORTS = 64;

    private static final int STATE = FieldIndex.of(Field.CT_STATE);
    /** The words of the mark and the label. */
    private static final int[] STORED = {
        FieldIndex.of(Field.CT_MARK), FieldIndex.of(Field.CT_LABEL), FieldIndex.high(Field.CT_LABEL)
    };

    /** Holds each entry under the keys of both directions. */
    private final Map<Key, Entry> entries = new HashMap<>();

    /** The entries of each zone, oldest first. Expired ones stay until something meets them. */
    private final Map<Integer, Set<Entry>> zones = new TreeMap<>();

    private final Map<Integer, Integer> limits = new TreeMap<>();
    private final Map<Integer, Map<String, Integer>> policies = new TreeMap<>();
    private final LongSupplier nanos;

    /** The translation of the entry that a SYN has last replaced, which stays taken. */
    private Optional<Key> lingering = Optional.empty();

    /** Creates a table whose entries never expire. */
    public SimulatedConntrack() {
        this(() -> 0);
    }

    /** Creates a table whose entries expire by a clock in nanoseconds. */
    public SimulatedConntrack(LongSupplier nanos) {
        this.nanos = nanos;
    }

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

        static Key of(int zone, Tuple tuple) {
            return new Key(
                    zone,
                    tuple.protocol(),
                    new Endpoint(tuple.source(), tuple.sourcePort()),
                    new Endpoint(tuple.destination(), tuple.destinationPort()));
        }

        ConntrackTuple tuple() {
            return new ConntrackTuple(
                    source.address(), destination.address(), (int) protocol, source.port(), destination.port());
        }

        boolean hasPorts() {
            return isTcp() || protocol == Packet.IPPROTO_UDP;
        }

        boolean isTcp() {
            return protocol == Packet.IPPROTO_TCP;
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
        private final ProtocolState state;
        private long expiresAt;

        Entry(Key original, Key translated, Nat.Side side) {
            this.original = original;
            this.translated = translated;
            this.side = side;
            state = original.isTcp() ? new ProtocolState.Tcp() : new ProtocolState.Datagrams();
        }
    }

    /**
     * Executes a {@code ct} action on a packet. A packet that gets no entry, because its zone is full or no port is
     * free, continues untranslated.
     *
     * @param zone the action's zone, which may come from a register
     * @param onCommit executes the nested actions
     */
    void track(Action.Conntrack action, int zone, long[] fields, Runnable onCommit) {
        Key key = keyOnArrival(zone, fields);
        int flags = (int) fields[FieldIndex.of(Field.TCP_FLAGS)];
        // A packet that this zone has translated keeps those bits of its state.
        long translated = fields[STATE] & (SOURCE_TRANSLATED | DESTINATION_TRANSLATED);
        if (translated != 0 && key.equals(Key.of(zone, fields))) {
            translated = 0;
        }
        clear(fields);
        Optional<Entry> found = find(key);
        if (found.isPresent() && action.force() && !key.equals(found.get().original)) {
            remove(found.get());
            found = Optional.empty();
        }
        int state = NEW;
        if (found.isPresent()) {
            boolean reply = !key.equals(found.get().original);
            switch (found.get().state.update(flags, reply)) {
                case ESTABLISHED -> state = ESTABLISHED | (reply ? REPLY : 0);
                case STILL_NEW -> state = NEW;
                case INVALID -> state = INVALID;
                case REOPENED -> {
                    // Open vSwitch 3.1 gives the new entry another inner port; here only every second port does so.
                    lingering = found.filter(entry -> entry.side == Nat.Side.DESTINATION
                                    && key.source().port() % 2 == 1)
                            .map(entry -> entry.translated);
                    remove(found.get());
                    found = Optional.empty();
                }
            }
        }
        if (found.isEmpty() && key.isTcp() && !ProtocolState.Tcp.opens(flags)) {
            state = INVALID;
        } else if (found.isEmpty() && action.commit()) {
            found = create(key, action.nat().orElse(Nat.EXISTING));
        }
        fields[STATE] = TRACKED | state | translated;
        if (found.isEmpty()) {
            return;
        }
        Entry entry = found.get();
        if (state != INVALID) {
            entry.expiresAt = nanos.getAsLong()
                    + entry.state.timeout(policies.getOrDefault(zone, Map.of())).toNanos();
        }
        writeOriginal(entry.original, fields);
        for (int i = 0; i < STORED.length; i++) {
            fields[STORED[i]] = entry.stored[i];
        }
        onCommit.run();
        Arrays.setAll(entry.stored, i -> fields[STORED[i]]);
        if (action.nat().isPresent() && entry.side != Nat.Side.NONE) {
            boolean reply = !key.equals(entry.original);
            write(reply ? entry.original.reversed() : entry.translated, fields);
            fields[STATE] |= (entry.side == Nat.Side.SOURCE) != reply ? SOURCE_TRANSLATED : DESTINATION_TRANSLATED;
        }
    }

    /** Returns the key that a packet had before an entry of this zone translated it. */
    private Key keyOnArrival(int zone, long[] fields) {
        Key key = Key.of(zone, fields);
        if ((fields[STATE] & (SOURCE_TRANSLATED | DESTINATION_TRANSLATED)) == 0) {
            return key;
        }
        return find(key.reversed())
                .filter(entry -> entry.side != Nat.Side.NONE)
                .map(entry -> key.equals(entry.translated) ? entry.original : entry.translated.reversed())
                .orElse(key);
    }

    /** Returns the TCP and UDP entries of a zone, oldest first; the client is the end that created the entry. */
    public List<StoredEntry> entries(int zone) {
        return live(zone).stream()
                .filter(entry -> entry.original.hasPorts())
                .map(entry -> new StoredEntry(
                        new ConnectionEntry(
                                entry.original.isTcp() ? Protocol.TCP : Protocol.UDP,
                                entry.original.source().address(),
                                entry.original.source().port(),
                                entry.original.destination().address(),
                                entry.original.destination().port(),
                                (int) entry.stored[0],
                                entry.stored[2],
                                entry.stored[1]),
                        secondsLeft(entry)))
                .toList();
    }

    /** Deletes the entry with the same tuple in either direction, if the zone has one. */
    public void delete(int zone, ConnectionEntry entry) {
        find(new Key(
                        zone,
                        entry.protocol() == Protocol.TCP ? Packet.IPPROTO_TCP : Packet.IPPROTO_UDP,
                        new Endpoint(entry.client(), entry.clientPort()),
                        new Endpoint(entry.vip(), entry.vipPort())))
                .ifPresent(this::remove);
    }

    /** Deletes the entry with a tuple in either direction, if the zone has one. */
    void delete(int zone, Tuple tuple) {
        find(Key.of(zone, tuple)).ifPresent(this::remove);
    }

    /** Returns the TCP and UDP entries of a zone with their translations, oldest first. */
    List<ConntrackEntry> list(int zone) {
        return live(zone).stream()
                .filter(entry -> entry.original.hasPorts())
                .map(this::describe)
                .toList();
    }

    /** Returns the entry with a tuple in either direction. */
    public Optional<ConntrackEntry> lookUp(int zone, Tuple tuple) {
        return find(Key.of(zone, tuple)).map(this::describe);
    }

    private ConntrackEntry describe(Entry entry) {
        return new ConntrackEntry(
                entry.original.zone(),
                entry.original.tuple(),
                entry.translated.reversed().tuple(),
                (int) entry.stored[0],
                entry.stored[2],
                entry.stored[1],
                entry.state.listed(),
                secondsLeft(entry));
    }

    private int secondsLeft(Entry entry) {
        return (int) TimeUnit.NANOSECONDS.toSeconds(entry.expiresAt - nanos.getAsLong());
    }

    /** Sets a zone's timeout policy, which applies from each entry's next packet on and outlasts a restart. */
    public void setTimeouts(int zone, ConntrackTimeouts timeouts) {
        policies.put(zone, timeouts.userspacePolicy());
    }

    /** Limits the number of entries in a zone; existing entries stay. */
    public void limit(int zone, int entriesMax) {
        limits.put(zone, entriesMax);
    }

    /** Returns the number of entries that a zone still takes. */
    long room(int zone) {
        Integer limit = limits.get(zone);
        return limit == null ? Long.MAX_VALUE : (long) limit - live(zone).size();
    }

    /** Frees the expired entries of all zones. */
    public void removeExpired() {
        List.copyOf(zones.keySet()).forEach(this::live);
    }

    /** Forgets all entries and limits, as a restart of the switch does. */
    void reset() {
        entries.clear();
        zones.clear();
        limits.clear();
        lingering = Optional.empty();
    }

    private Optional<Entry> find(Key key) {
        return Optional.ofNullable(entries.get(key)).filter(entry -> !removeIfExpired(entry));
    }

    private List<Entry> live(int zone) {
        return List.copyOf(zones.getOrDefault(zone, Set.of())).stream()
                .filter(entry -> !removeIfExpired(entry))
                .toList();
    }

    private boolean removeIfExpired(Entry entry) {
        boolean expired = nanos.getAsLong() >= entry.expiresAt;
        if (expired) {
            remove(entry);
        }
        return expired;
    }

    private void remove(Entry entry) {
        entries.remove(entry.original);
        entries.remove(entry.translated.reversed());
        zone(entry.original.zone()).remove(entry);
    }

    private Set<Entry> zone(int zone) {
        return zones.computeIfAbsent(zone, _ -> new LinkedHashSet<>());
    }

    /** Removes the conntrack state, mark and label from a packet. */
    static void clear(long[] fields) {
        fields[STATE] = 0;
        for (int word : STORED) {
            fields[word] = 0;
        }
    }

    private Optional<Entry> create(Key key, Nat nat) {
        Integer limit = limits.get(key.zone());
        if (limit != null && live(key.zone()).size() >= limit) {
            return Optional.empty();
        }
        Optional<Entry> created = translations(key, nat)
                .filter(translated ->
                        find(translated.reversed()).isEmpty() && !lingering.equals(Optional.of(translated)))
                .findFirst()
                .map(translated -> new Entry(key, translated, nat.side()));
        created.ifPresent(entry -> {
            entries.put(entry.original, entry);
            entries.put(entry.translated.reversed(), entry);
            zone(key.zone()).add(entry);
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
                ? sourcePorts(key, nat.firstPort(), nat.lastPort())
                : IntStream.concat(IntStream.of(key.source().port()), IntStream.rangeClosed(EPHEMERAL_FIRST, PORT_MAX));
        return ports.mapToObj(port -> new Key(key.zone(), key.protocol(), new Endpoint(from, port), to));
    }

    private static IntStream sourcePorts(Key key, int first, int last) {
        int size = last - first + 1;
        int start = Math.floorMod(key.source().port() * 7919, size);
        return IntStream.range(-Math.min(size, PREFERRED_PORTS), size)
                .map(index -> first + (index < 0 ? index + Math.min(size, PREFERRED_PORTS) : (start + index) % size));
    }

    private static void writeOriginal(Key original, long[] fields) {
        write(original.source().address(), Field.CT_IPV4_SRC, Field.CT_IPV6_SRC, fields);
        write(original.destination().address(), Field.CT_IPV4_DST, Field.CT_IPV6_DST, fields);
        fields[FieldIndex.of(Field.CT_TP_SRC)] = original.source().port();
        fields[FieldIndex.of(Field.CT_TP_DST)] = original.destination().port();
    }

    private static void write(IpAddress address, Field ipv4, Field ipv6, long[] fields) {
        switch (address) {
            case Ipv4Address(int bits) -> fields[FieldIndex.of(ipv4)] = Integer.toUnsignedLong(bits);
            case Ipv6Address(long high, long low) -> {
                fields[FieldIndex.high(ipv6)] = high;
                fields[FieldIndex.of(ipv6)] = low;
            }
        }
    }

    private static void write(Key key, long[] fields) {
        write(key.source().address(), Field.IPV4_SRC, Field.IPV6_SRC, fields);
        write(key.destination().address(), Field.IPV4_DST, Field.IPV6_DST, fields);
        fields[FieldIndex.of(key.isTcp() ? Field.TCP_SRC : Field.UDP_SRC)] =
                key.source().port();
        fields[FieldIndex.of(key.isTcp() ? Field.TCP_DST : Field.UDP_DST)] =
                key.destination().port();
    }
}
