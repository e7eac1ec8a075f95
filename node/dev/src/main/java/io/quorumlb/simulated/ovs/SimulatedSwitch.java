package io.quorumlb.simulated.ovs;

import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.DatapathException.Outcome;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.pipeline.affinity.ClientLease;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * A single-threaded simulation of a switch and its OpenFlow connection. Calls take no time; a test simulates latency by
 * calling later. {@link #forward} sends a packet through the flows.
 *
 * <p>Flows follow OpenFlow semantics. A change is atomic and applies its deletes first. An add replaces the flow with
 * the same key regardless of its owner, resets its age and keeps its counters. The controller's deletes skip flows with
 * a foreign cookie. A flow is rejected if it lacks a match prerequisite, jumps to an earlier table or exceeds a table
 * limit.
 *
 * <p>Differences from Open vSwitch: counters update immediately; among flows of equal priority the lower key wins,
 * which OpenFlow leaves undefined; only the learned flows of clients time out; meters and client rate limits never drop; actions and matches that quorumlb
 * never writes are unsupported.
 */
public final class SimulatedSwitch implements Datapath {
    /** The failure modes of a change. */
    public enum Failure {
        /** The switch rejects the change and stays unchanged. */
        REFUSED,
        /** The connection breaks before the change is sent. */
        UNREACHABLE,
        /** The connection breaks and the change is applied. */
        UNKNOWN_MADE,
        /** The connection breaks and the change is not applied. */
        UNKNOWN_NOT_MADE
    }

    private final Map<String, SwitchPort> ports = new TreeMap<>();
    private final FlowTables tables;
    private final SimulatedConntrack conntrack;
    private final SimulatedLeaseGate leaseGate;
    private final Consumer<Verdict.Departure> network;
    private final Map<Integer, Long> packetsOut = new TreeMap<>();
    private final Deque<Failure> failures = new ArrayDeque<>();
    private final Connection first = new Connection();
    private final Classifier.Observer traffic = new Traffic();
    private SimulatedNatSwitch sourceNat = new SimulatedNatSwitch(this, this::requireReachable);
    private BooleanSupplier losesPacketIn = () -> false;
    private Optional<Classifier> classifier = Optional.empty();
    private boolean running = true;
    private boolean reachable = true;
    /** Incremented whenever all connections break. */
    private long epoch;

    private long version;

    /**
     * Creates a running switch without flows.
     *
     * @param owner identifies the controller's cookies
     * @param ports all ports of the switch
     */
    public SimulatedSwitch(CookieOwner owner, Collection<SwitchPort> ports) {
        this(owner, ports, () -> 0, _ -> {});
    }

    /**
     * Creates a running switch with a clock and a network.
     *
     * @param nanos the clock by which conntrack entries expire
     * @param network receives the copies of connections and the packets of source NAT that the controller sends
     */
    public SimulatedSwitch(
            CookieOwner owner, Collection<SwitchPort> ports, LongSupplier nanos, Consumer<Verdict.Departure> network) {
        this.network = network;
        conntrack = new SimulatedConntrack(nanos);
        leaseGate = new SimulatedLeaseGate(this.ports, nanos);
        tables = new FlowTables(owner, nanos);
        ports.forEach(port -> this.ports.put(port.name(), port));
    }

    /** The hash fingerprint; by default the one that the slot formulas predict. */
    private Fingerprint fingerprint = Fingerprint.predicted();

    // ---- Datapath: one default connection, and more on demand ----

    /** One controller's connection. */
    private final class Connection implements Datapath {
        private long connectedEpoch = -1;
        private long fullReadEpoch = -1;
        private long sent;
        private boolean closed;

        @Override
        public SwitchSnapshot readBack() throws DatapathException {
            connect("read");
            fullReadEpoch = connectedEpoch;
            return snapshot();
        }

        @Override
        public SwitchSnapshot readBack(SortedSet<Integer> pools) throws DatapathException {
            connect("read");
            if (fullReadEpoch != connectedEpoch) {
                throw new DatapathException(Outcome.UNREACHABLE, "a new connection must read the whole switch first");
            }
            return snapshot().only(pools);
        }

        @Override
        public void install(FlowDelta delta) throws DatapathException {
            if (delta.isEmpty()) {
                return;
            }
            announceClients(ClientLease.endedBy(delta));
            connect("change");
            Optional<Failure> failure = Optional.ofNullable(failures.poll());
            if (failure.equals(Optional.of(Failure.UNREACHABLE))) {
                connectedEpoch = -1;
                fullReadEpoch = -1;
                throw new DatapathException(Outcome.UNREACHABLE, "the connection broke");
            }
            sent += delta.size();
            if (failure.equals(Optional.of(Failure.REFUSED))) {
                throw new DatapathException(Outcome.REFUSED, "the switch rejected the change");
            }
            if (!failure.equals(Optional.of(Failure.UNKNOWN_NOT_MADE))) {
                change(delta);
            }
            if (failure.isPresent()) {
                connectedEpoch = -1;
                fullReadEpoch = -1;
                throw new DatapathException(Outcome.UNKNOWN, "the switch did not respond to the commit");
            }
        }

        @Override
        public Fingerprint fingerprint(MacAddress source, MacAddress destination) throws DatapathException {
            connect("query");
            return fingerprint;
        }

        @Override
        public void writeLease(LeaseUpdate update) {
            leaseGate.write(update);
        }

        @Override
        public void packetOut(int port, byte[] frame) throws DatapathException {
            connect("send a frame through");
            packetsOut.merge(port, 1L, Long::sum);
        }

        @Override
        public ConnectionTable connections() {
            return new SimulatedConnectionTable(SimulatedSwitch.this, () -> connect("use the connection table of"));
        }

        private void connect(String verb) throws DatapathException {
            if (closed || !running || !reachable) {
                connectedEpoch = -1;
                fullReadEpoch = -1;
                throw new DatapathException(
                        Outcome.UNREACHABLE,
                        closed ? "this datapath was closed" : "cannot %s the switch: no response".formatted(verb));
            }
            connectedEpoch = epoch;
        }

        @Override
        public boolean connected() {
            return connectedEpoch == epoch && running && reachable && !closed;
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

    /** Returns a new connection, as a restarted controller would open. Existing connections stay open. */
    public Datapath newConnection() {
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
    public void writeLease(LeaseUpdate update) {
        first.writeLease(update);
    }

    @Override
    public void packetOut(int port, byte[] frame) throws DatapathException {
        first.packetOut(port, frame);
    }

    @Override
    public ConnectionTable connections() {
        return first.connections();
    }

    /** Returns the interface for the controller of source NAT. */
    public NatSwitch sourceNat() {
        return sourceNat;
    }

    /** Replaces {@link #sourceNat} as a restarted controller would, which loses the queued packet-ins. */
    public void resetSourceNat() {
        sourceNat = new SimulatedNatSwitch(this, this::requireReachable);
    }

    private void requireReachable() throws DatapathException {
        if (!running || !reachable) {
            throw new DatapathException(Outcome.UNREACHABLE, "cannot use the switch: no response");
        }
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

    // ---- fault injection ----

    /** Makes the next changes fail in the given way; empty changes do not count. */
    public void failNext(int times, Failure failure) {
        for (int i = 0; i < times; i++) {
            failures.add(failure);
        }
    }

    /** Cuts all connections to the switch, which keeps forwarding. */
    public void disconnect() {
        reachable = false;
        epoch++;
    }

    /** Undoes {@link #disconnect}; the next call reconnects. */
    public void reconnect() {
        reachable = true;
        sourceNat.onConnect();
    }

    /** Stops the switch: it loses its flows and conntrack entries, and forwards nothing. */
    public void stop() {
        running = false;
        epoch++;
        tables.clear();
        conntrack.reset();
        changed();
    }

    /** Starts the switch with empty tables. */
    public void start() {
        running = true;
        sourceNat.onConnect();
    }

    /** Restarts the switch with empty tables. */
    public void restart() {
        stop();
        start();
    }

    /** Drops and counts each packet-in for which the supplier returns true, as an overloaded switch does. */
    public void losePacketIns(BooleanSupplier lost) {
        losesPacketIn = lost;
    }

    /** Limits the number of flows in a table; existing flows stay. */
    public void limit(int table, int maxFlows) {
        tables.limit(table, maxFlows);
    }

    /** Undoes every {@link #limit}. */
    public void clearLimits() {
        tables.clearLimits();
    }

    /** Adds or replaces a flow with any cookie, as another controller would. */
    public void put(Flow flow) {
        tables.put(flow);
        changed();
    }

    /** Removes a flow, as another controller would. Returns true if it existed. */
    public boolean remove(FlowKey key) {
        boolean existed = tables.remove(key);
        changed();
        return existed;
    }

    /** Modifies a flow but keeps its key and counters, as another controller would. Returns true if it existed. */
    public boolean alter(FlowKey key, UnaryOperator<Flow> change) {
        boolean existed = tables.alter(key, change);
        changed();
        return existed;
    }

    /** Sets the reported hash fingerprint, to simulate another Open vSwitch build. Forwarding is unaffected. */
    public void setFingerprint(Fingerprint other) {
        fingerprint = other;
    }

    /** Deletes a group and the flows that use it, as another controller would. Returns true if it existed. */
    public boolean removeGroup(int id) {
        boolean existed = tables.removeGroup(id);
        changed();
        return existed;
    }

    /** Adds a port, or changes its number or address. */
    public void port(SwitchPort port) {
        ports.put(port.name(), port);
    }

    // ---- inspection and forwarding ----

    /** Returns the flows of all owners, in key order. */
    public List<Flow> flows() {
        return tables.flows();
    }

    /** Returns true if a flow sends its packets to the controller, other than to {@link #sourceNat}. */
    public boolean sendsToController(FlowKey key) {
        return tables.sendsToController(key);
    }

    /** Returns the meters that a flow applies. */
    public List<Meter> meters(FlowKey key) {
        return tables.meters(key);
    }

    /** Returns a number that increases with every change of the flows. */
    public long version() {
        return version;
    }

    /** Returns the tags that the lease gate would forward now, whatever the flows are. */
    public List<MacAddress> leasedTags() {
        return leaseGate.passingTags();
    }

    /** Returns the conntrack table that {@link #forward} uses. */
    public SimulatedConntrack conntrack() {
        return conntrack;
    }

    /** Returns the learned flows of clients whose cookies match in the masked bits. */
    List<InstalledFlow> clientFlows(long cookie, long mask) {
        return tables.clients.withCookie(cookie, mask);
    }

    /** Returns true if the controller has a lease for the clients of a pool, or has had one lately. */
    public boolean hasClientLease(int pool) {
        return !clientFlows(ClientLease.cookie(pool), -1).isEmpty();
    }

    LearnedFlows learnedFlows() {
        return tables.clients;
    }

    /** Notifies the controller that the slots or the client entries of these pools change. */
    void announceClients(SortedSet<Integer> pools) {
        sourceNat.clients().announce(pools);
    }

    private void transmit(Verdict.Departure frame) {
        packetsOut.merge(frame.port(), 1L, Long::sum);
        network.accept(frame);
    }

    /** Executes a packet-out. Its departures keep their TCP flags. */
    void execute(Packet packet, List<Action> actions) {
        Function<Packet, Verdict> flows =
                again -> classifier().forward(again, traffic, Optional.of(conntrack), _ -> {});
        Verdict verdict = new SimulatedRateLoop(ports, flows)
                .follow(packet, classifier().execute(packet, actions, traffic, conntrack));
        if (new SimulatedTunnels(ports, flows).depart(leaseGate.follow(verdict, flows)) instanceof Verdict.Sent sent) {
            for (Verdict.Departure departure : sent.departures()) {
                transmit(new Verdict.Departure(
                        departure.port(), departure.packet().with(Field.TCP_FLAGS, packet.get(Field.TCP_FLAGS))));
            }
        }
    }

    /** The effects of a packet that is not merely traced. */
    private final class Traffic implements Classifier.Observer {
        @Override
        public void onMatch(FlowKey key) {
            tables.onMatch(key);
        }

        @Override
        public void onLearn(Action.Learn learn, long[] fields) {
            tables.onLearn(learn, fields);
        }

        @Override
        public void onPacketIn(long cookie, long[] fields) {
            if (reachable) {
                sourceNat.onPacketIn(cookie, Packet.withRegisters(fields), losesPacketIn);
            }
        }
    }

    /** Sends a packet through the flows, counts it and executes the learn actions of its last flow. */
    public Verdict forward(Packet packet) {
        Verdict verdict = forward(packet, traffic, Optional.of(conntrack), _ -> {});
        if (!verdict.path().isEmpty() && tables.learn(verdict.path().getLast())) {
            changed();
        }
        return verdict;
    }

    /**
     * Forwards a packet that stands for several of its connection. Only the flows of listeners, members and replies count
     * all of them, because other flows count connections by single packets.
     *
     * @param packetBytes the size of each packet, at least 60
     */
    public Verdict forward(Packet packet, int packets, int packetBytes) {
        Verdict verdict = forward(packet);
        long moreBytes = (long) packets * packetBytes - FlowTables.PACKET_BYTES;
        verdict.path()
                .forEach(key -> tables.addToCounters(key, SimulatedSwitch::countsVolume, packets - 1L, moreBytes));
        return verdict;
    }

    private static boolean countsVolume(long cookie) {
        return Cookie.isKind(cookie, Cookie.Kind.LISTENER)
                || Cookie.isKind(cookie, Cookie.Kind.MEMBER)
                || Cookie.isKind(cookie, Cookie.Kind.UN_DNAT);
    }

    /** Returns the verdict for a packet without updating counters. */
    public Verdict trace(Packet packet) {
        return trace(packet, _ -> {});
    }

    /**
     * Returns the verdict for a packet without updating counters.
     *
     * @param end receives the packet with its final registers, even if it is dropped
     */
    public Verdict trace(Packet packet, Consumer<Packet> end) {
        return forward(packet, Classifier.Observer.NONE, Optional.empty(), end);
    }

    /** Returns the verdict for a packet with the given conntrack table, which the packet updates. */
    public Verdict trace(Packet packet, SimulatedConntrack conntrack) {
        return forward(packet, Classifier.Observer.NONE, Optional.of(conntrack), _ -> {});
    }

    private Verdict forward(
            Packet packet, Classifier.Observer observer, Optional<SimulatedConntrack> conntrack, Consumer<Packet> end) {
        Function<Packet, Verdict> flows = inner -> classifier().forward(inner, observer, conntrack, end);
        Function<Packet, Verdict> untraced = other -> classifier().forward(other, observer, conntrack, _ -> {});
        return running
                ? new SimulatedTunnels(ports, untraced)
                        .forward(
                                packet,
                                inner -> leaseGate.follow(
                                        new SimulatedRateLoop(ports, flows).follow(inner, flows.apply(inner)),
                                        untraced))
                : new Verdict.Dropped(0, Verdict.Cause.NO_SWITCH, List.of());
    }

    private Classifier classifier() {
        Classifier compiled = classifier.orElseGet(() -> new Classifier(
                flows(),
                tables.groups(),
                tables.clients,
                this::portExists,
                port -> SimulatedRateLoop.startsAt(ports, port)));
        classifier = Optional.of(compiled);
        return compiled;
    }

    private boolean portExists(int number) {
        return ports.values().stream().anyMatch(port -> port.number() == number);
    }

    private void changed() {
        version++;
        classifier = Optional.empty();
    }
}
