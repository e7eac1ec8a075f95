package io.quorumlb.simulated.ovs;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.DatapathException.Outcome;
import io.quorumlb.ovs.pipeline.Cookie;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A model of a switch and of the connection to it, for one thread. Calls take no time; a test that wants them slow makes
 * them later. {@link #forward} sends a packet through the flows.
 *
 * <p>Flows keep OpenFlow's rules: a change is made whole or not at all, deletes first; adding replaces the flow of the
 * same key whoever owns it: its age begins anew, its counters go on; a delete by us spares flows with a foreign cookie; a flow that
 * matches or writes what its packets need not have, or goes backwards, is refused, and so is one too many.
 *
 * <p>What differs from Open vSwitch: counters are up to date at once; of flows with one priority the one with the lower key
 * wins, where OpenFlow leaves it open; timeouts of flows do not pass; actions and matches that this program never
 * writes are not known.
 */
public final class SimulatedSwitch implements Datapath {
    /** How the next change fails. */
    public enum Failure {
        /** The switch refuses it: nothing has changed. */
        REFUSED,
        /** The connection breaks before it is sent: nothing has changed. */
        UNREACHABLE,
        /** The connection breaks, the change is made. */
        UNKNOWN_MADE,
        /** The connection breaks, the change is not made. */
        UNKNOWN_NOT_MADE
    }

    private final Map<String, SwitchPort> ports = new TreeMap<>();
    private final FlowTables tables;
    private final Map<Integer, Long> packetsOut = new TreeMap<>();
    private final Deque<Failure> failures = new ArrayDeque<>();
    private final Connection first = new Connection();
    private Optional<Classifier> classifier = Optional.empty();
    private boolean runs = true;
    private boolean reachable = true;
    /** Grows with every break of all connections. */
    private long life;

    private long version;

    /**
     * Makes a running switch without flows.
     *
     * @param owner which cookies are ours
     * @param ports all ports of the switch
     */
    public SimulatedSwitch(CookieOwner owner, Collection<SwitchPort> ports) {
        tables = new FlowTables(owner);
        ports.forEach(port -> this.ports.put(port.name(), port));
    }

    /** What the model's hashes give: they are the formulas'. */
    private Fingerprint fingerprint = Fingerprint.predicted();

    // ---- the port: one connection of its own, and more on demand ----

    /** A connection of one controller. */
    private final class Connection implements Datapath {
        private long contact = -1;
        private long whole = -1;
        private long sent;
        private boolean closed;

        @Override
        public SwitchSnapshot readBack() throws DatapathException {
            connect("read");
            whole = contact;
            return snapshot();
        }

        @Override
        public SwitchSnapshot readBack(SortedSet<Integer> pools) throws DatapathException {
            connect("read");
            if (whole != contact) {
                throw new DatapathException(
                        Outcome.UNREACHABLE, "the connection is new, all of the switch must be read first");
            }
            SwitchSnapshot snapshot = snapshot();
            FlowMap<InstalledFlow> own = snapshot.own()
                    .filtered(held -> pools.contains(Cookie.pool(held.flow().cookie())));
            return new SwitchSnapshot(own, List.of(), snapshot.ports(), snapshot.groups());
        }

        @Override
        public void install(FlowDelta delta) throws DatapathException {
            if (delta.isEmpty()) {
                return;
            }
            connect("change");
            Optional<Failure> failure = Optional.ofNullable(failures.poll());
            if (failure.equals(Optional.of(Failure.UNREACHABLE))) {
                contact = -1;
                whole = -1;
                throw new DatapathException(Outcome.UNREACHABLE, "the connection broke");
            }
            sent += delta.size();
            if (failure.equals(Optional.of(Failure.REFUSED))) {
                throw new DatapathException(Outcome.REFUSED, "the switch refused the change");
            }
            if (!failure.equals(Optional.of(Failure.UNKNOWN_NOT_MADE))) {
                change(delta);
            }
            if (failure.isPresent()) {
                contact = -1;
                whole = -1;
                throw new DatapathException(Outcome.UNKNOWN, "the switch did not answer the commit");
            }
        }

        @Override
        public Fingerprint fingerprint(MacAddress source, MacAddress destination) throws DatapathException {
            connect("ask");
            return fingerprint;
        }

        @Override
        public void packetOut(int port, byte[] frame) throws DatapathException {
            connect("send a frame through");
            packetsOut.merge(port, 1L, Long::sum);
        }

        @Override
        public void tellAgain() throws DatapathException {
            // Nobody remembers here whom it has told.
            connect("change");
        }

        private void connect(String verb) throws DatapathException {
            if (closed || !runs || !reachable) {
                contact = -1;
                whole = -1;
                throw new DatapathException(
                        Outcome.UNREACHABLE,
                        closed ? "this datapath was closed" : "cannot %s the switch: no answer".formatted(verb));
            }
            contact = life;
        }

        @Override
        public boolean connected() {
            return contact == life && runs && reachable && !closed;
        }

        @Override
        public long flowModsSent() {
            return sent;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    /** Returns a new connection, as a restarted controller opens it; the others stay. */
    public Datapath another() {
        return new Connection();
    }

    @Override
    public SwitchSnapshot readBack() throws DatapathException {
        return first.readBack();
    }

    @Override
    public SwitchSnapshot readBack(SortedSet<Integer> pools) throws DatapathException {
        return first.readBack(pools);
    }

    @Override
    public void install(FlowDelta delta) throws DatapathException {
        first.install(delta);
    }

    @Override
    public Fingerprint fingerprint(MacAddress source, MacAddress destination) throws DatapathException {
        return first.fingerprint(source, destination);
    }

    @Override
    public void packetOut(int port, byte[] frame) throws DatapathException {
        first.packetOut(port, frame);
    }

    @Override
    public void tellAgain() throws DatapathException {
        first.tellAgain();
    }

    /** Returns how many frames controllers have sent out of the port. */
    public long packetsOut(int port) {
        return packetsOut.getOrDefault(port, 0L);
    }

    @Override
    public boolean connected() {
        return first.connected();
    }

    @Override
    public long flowModsSent() {
        return first.flowModsSent();
    }

    @Override
    public void close() {
        first.close();
    }

    private SwitchSnapshot snapshot() {
        return tables.snapshot(ports);
    }

    private void change(FlowDelta delta) throws DatapathException {
        tables.change(delta);
        changed();
    }

    // ---- what befalls it ----

    /** Lets the next changes fail so; empty changes do not count. */
    public void failNext(int times, Failure failure) {
        for (int i = 0; i < times; i++) {
            failures.add(failure);
        }
    }

    /** Cuts all connections to the switch, which goes on forwarding. */
    public void cut() {
        reachable = false;
        life++;
    }

    /** Undoes {@link #cut}; the next call connects. */
    public void mend() {
        reachable = true;
    }

    /** Ends the switch: flows are gone and nothing is forwarded. */
    public void stop() {
        runs = false;
        life++;
        tables.clear();
        changed();
    }

    /** Starts the switch again, empty. */
    public void start() {
        runs = true;
    }

    /** Ends the switch and starts it again, empty. */
    public void restart() {
        stop();
        start();
    }

    /** Refuses more flows than this in a table; what is there stays. */
    public void limit(int table, int mostFlows) {
        tables.limit(table, mostFlows);
    }

    /** Undoes every {@link #limit}. */
    public void unlimited() {
        tables.unlimited();
    }

    /** Adds a flow, or replaces the one of the same key, as somebody else with any cookie. */
    public void put(Flow flow) {
        tables.put(flow);
        changed();
    }

    /** Removes a flow, as somebody else; returns whether it was there. */
    public boolean remove(FlowKey key) {
        boolean there = tables.remove(key);
        changed();
        return there;
    }

    /** Changes what a flow does, as somebody else; key and counters stay. Returns whether it was there. */
    public boolean alter(FlowKey key, UnaryOperator<Flow> change) {
        boolean there = tables.alter(key, change);
        changed();
        return there;
    }

    /** Makes its hashes give something else, as another build of the switch would; what it forwards stays. */
    public void hashesGive(Fingerprint other) {
        fingerprint = other;
    }

    /** Deletes a group, as somebody else; flows that use it go as well. Returns whether it was there. */
    public boolean removeGroup(int id) {
        boolean there = tables.removeGroup(id);
        changed();
        return there;
    }

    /** Adds a port or gives it another number or address. */
    public void port(SwitchPort port) {
        ports.put(port.name(), port);
    }

    // ---- what it does ----

    /** Returns all flows of everybody, in the order of their keys. */
    public List<Flow> flows() {
        return tables.flows();
    }

    /** Returns a number that grows with every change of the flows. */
    public long version() {
        return version;
    }

    /** Sends a packet through the flows and counts it. */
    public Verdict forward(Packet packet) {
        return forward(packet, tables::count, Optional.empty(), _ -> {});
    }

    /** Returns what would become of a packet; counts nothing. */
    public Verdict trace(Packet packet) {
        return trace(packet, _ -> {});
    }

    /**
     * Returns what would become of a packet; counts nothing.
     *
     * @param end gets the packet with its registers as they were at the end of its way, dropped or not
     */
    public Verdict trace(Packet packet, Consumer<Packet> end) {
        return forward(packet, _ -> {}, Optional.empty(), end);
    }

    /** Returns what would become of a packet if the connection tracker knew this; it learns from the packet. */
    public Verdict trace(Packet packet, ConnectionMemory memory) {
        return forward(packet, _ -> {}, Optional.of(memory), _ -> {});
    }

    private Verdict forward(
            Packet packet, Consumer<FlowKey> met, Optional<ConnectionMemory> memory, Consumer<Packet> end) {
        return runs
                ? classifier().forward(packet, met, memory, end)
                : new Verdict.Dropped(0, Verdict.Cause.NO_SWITCH, List.of());
    }

    private Classifier classifier() {
        Classifier ready = classifier.orElseGet(() -> new Classifier(flows(), tables.groups(), this::portExists));
        classifier = Optional.of(ready);
        return ready;
    }

    private boolean portExists(int number) {
        return ports.values().stream().anyMatch(port -> port.number() == number);
    }

    private void changed() {
        version++;
        classifier = Optional.empty();
    }
}
