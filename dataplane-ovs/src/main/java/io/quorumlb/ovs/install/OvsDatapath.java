package io.quorumlb.ovs.install;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.linux.nftables.LeaseGate;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.InstalledMeter;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.flow.SwitchSilence;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Corpus;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.openflow.FlowFilter;
import io.quorumlb.ovs.openflow.OpenFlowClient;
import io.quorumlb.ovs.openflow.OpenFlowConnection;
import io.quorumlb.ovs.openflow.OpenFlowException;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.affinity.ClientLease;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An Open vSwitch bridge on this host. Connects on first use, and reconnects after a failure or a switch restart. */
public final class OvsDatapath implements Datapath {
    private static final Logger LOG = LoggerFactory.getLogger(OvsDatapath.class);

    /** The highest table that Open vSwitch lets a controller use. None of our flows leads to it. */
    private static final int SCRATCH_TABLE = 253;

    private final OvsBridge bridge;
    private final CookieOwner owner;
    private final OpenFlowClient client;
    private final SwitchWatcher watcher;
    private final AtomicBoolean changeNotified = new AtomicBoolean();
    private final PacketInHandler packetInHandler;
    private final ConntrackZoneControl zoneManager;
    private final ConntrackReader conntrack;
    private final ConnectionTable connections;
    private final OvsClientTable clients = new OvsClientTable(this::changeTransient, this::dump);
    private final OvsNatSwitch sourceNat;
    private final SourcePortSwitch sourcePorts;
    private final PathChecker pathChecker = new PathChecker(this::sendUnconfirmed);
    private final PrefetchedFingerprint prefetched = new PrefetchedFingerprint();
    private final LeaseGate leaseGate = new LeaseGate();
    private final ReentrantLock callLock = new ReentrantLock(true);
    private volatile @Nullable OpenFlowConnection connection;
    private volatile @Nullable UnixControl control;
    /** Null until the current connection has delivered a full dump; guarded by {@link #callLock}. */
    private @Nullable SwitchReader reader;

    private volatile boolean closed;
    private volatile Runnable beforeInstall = () -> {};
    private volatile SlotMarks marks = SlotMarks.NONE;

    /**
     * Creates the datapath without connecting.
     *
     * @param bridge the bridge and its timeouts
     * @param owner cookies of our flows; a foreign flow is never deleted
     * @param watcher notified when another client changes flows (at most once between two dumps) and when a connection
     *     closes
     * @param intent supplies the installed intent; called for each ICMP error, on the connection's thread
     */
    public OvsDatapath(
            OvsBridge bridge, CookieOwner owner, SwitchWatcher watcher, Supplier<Optional<SwitchIntent>> intent) {
        this(bridge, owner, new ConntrackZones.Unconfigured(), watcher, intent);
    }

    /**
     * Creates the datapath with a conntrack zone range.
     *
     * @param zones the only conntrack zones that it configures and flushes
     */
    public OvsDatapath(
            OvsBridge bridge,
            CookieOwner owner,
            ConntrackZones zones,
            SwitchWatcher watcher,
            Supplier<Optional<SwitchIntent>> intent) {
        this(bridge, owner, zones, watcher, intent, ConntrackSockets.LOCAL);
    }

    /** Creates the datapath of a switch in another network namespace than the caller's. */
    public OvsDatapath(
            OvsBridge bridge,
            CookieOwner owner,
            ConntrackZones zones,
            SwitchWatcher watcher,
            Supplier<Optional<SwitchIntent>> intent,
            ConntrackSockets kernel) {
        this.sourceNat = new OvsNatSwitch(bridge, this::execute, this::sendUnconfirmed, this::meterDrops, clients);
        this.sourcePorts = new SourcePortSwitch(bridge, this::changeTransient, this::dump, sourceNat::session);
        this.packetInHandler = new PacketInHandler(owner, sourceNat::onPacketIn, pathChecker, intent);
        this.bridge = bridge;
        this.zoneManager = new ConntrackZoneControl(bridge, zones);
        this.conntrack = new ConntrackReader(bridge, kernel);
        this.connections = new OvsConnectionTable(conntrack, zones, this::execute, clients);
        this.owner = owner;
        this.watcher = watcher;
        this.client = new OpenFlowClient(
                bridge.timeout(),
                bridge.echoTimeout(),
                new SwitchWatcher(
                        this::onExternalChange, watcher.onDisconnect(), this::onSilence, watcher.echoInterval()));
    }

    /** The userspace datapath lists its connections on the thread that responds to echo requests. */
    private void onSilence(SwitchSilence silence) {
        watcher.onSilence().accept(conntrack.isListingLong() || sourceNat.isListing() ? silence.whileBusy() : silence);
    }

    /** Sets an action that runs before each change of the flows, on the caller's thread. Returns this datapath. */
    public OvsDatapath beforeInstall(Runnable action) {
        beforeInstall = action;
        return this;
    }

    /** Sets the provider of packet marks, before the first call. Returns this datapath. */
    public OvsDatapath markedBy(SlotMarks provider) {
        marks = provider;
        return this;
    }

    /** Coalesces external changes into one notification until the next full dump. */
    private void onExternalChange() {
        if (changeNotified.compareAndSet(false, true)) {
            watcher.onFlowsChanged().run();
        }
    }

    @Override
    public SwitchSnapshot readBack() throws DatapathException {
        Optional<SwitchSnapshot> complete;
        do {
            complete = readBackPart();
        } while (complete.isEmpty());
        return complete.get();
    }

    @Override
    public Optional<SwitchSnapshot> readBackPart() throws DatapathException {
        lock();
        try {
            OpenFlowConnection open = connect();
            // Reset before the request, so that a change after the reply causes a new notification.
            changeNotified.set(false);
            if (reader != null) {
                return reader.readPart().map(this::updateMarks);
            }
            var first = new SwitchReader(open, owner, zoneManager::onFlowDump);
            SwitchSnapshot snapshot = first.readAll();
            zoneManager.onNewConnection(this::control);
            if (!marks.equals(SlotMarks.NONE)) {
                MaskCache.enlarge(bridge);
            }
            reader = first;
            return Optional.of(updateMarks(snapshot));
        } catch (OpenFlowException failed) {
            throw failure("read", failed);
        } finally {
            callLock.unlock();
        }
    }

    @Override
    public SwitchSnapshot readBack(SortedSet<Integer> pools) throws DatapathException {
        lock();
        try {
            var _ = connect();
            if (reader == null) {
                throw new DatapathException(
                        DatapathException.Outcome.UNREACHABLE,
                        "bridge " + bridge.name() + ": reconnected; a full flow dump is required first");
            }
            return updateMarks(reader.read(pools));
        } catch (OpenFlowException failed) {
            throw failure("read", failed);
        } finally {
            callLock.unlock();
        }
    }

    @Override
    public void install(FlowDelta delta) throws DatapathException {
        if (delta.isEmpty()) {
            return;
        }
        beforeInstall.run();
        clients.announce(ClientLease.endedBy(delta));
        lock();
        boolean committed = false;
        boolean confirmed = false;
        try {
            OpenFlowConnection open = connect();
            if (reader != null) {
                reader.onChange(delta);
            }
            // A bundle cannot carry meters, and the switch rejects a flow whose meter is missing. The fixed meters
            // are not read back: deleting one deletes the flows that start with it, and the audit detects those.
            Set<Integer> used = delta.add().stream()
                    .filter(flow -> !SlotFlows.accepts(flow))
                    .flatMap(Flow::meters)
                    .collect(Collectors.toSet());
            for (Meter meter : Pipeline.metersFor(used)) {
                open.putMeter(meter);
            }
            for (Meter meter : delta.putMeters()) {
                open.putMeter(meter);
            }
            marks.beforeInstall(delta);
            ConntrackZoneControl.Change zones = zoneManager.begin(delta, this::control, open);
            for (FlowDelta bundle : Bundles.STANDARD.of(delta, reader == null ? FlowSet.EMPTY : reader.flows())) {
                open.commit(bundle, owner.value(), owner.mask());
                committed = true;
            }
            awaitRevalidation(open);
            marks.afterInstall(delta);
            zoneManager.end(zones, open);
            for (int meter : delta.deleteMeters()) {
                open.deleteMeter(meter);
            }
            confirmed = true;
        } catch (OpenFlowException failed) {
            throw failure("change", committed ? failed.afterCommit() : failed);
        } finally {
            if (!confirmed && reader != null) {
                reader.invalidate();
            }
            callLock.unlock();
        }
    }

    @Override
    public void writeLease(LeaseUpdate update) throws DatapathException {
        try {
            leaseGate.write(update);
        } catch (LinuxException failed) {
            throw new DatapathException(DatapathException.Outcome.REFUSED, String.valueOf(failed.getMessage()), failed);
        }
    }

    @Override
    public void packetOut(int port, byte[] frame) throws DatapathException {
        lock();
        try {
            connect().packetOut(port, frame);
        } catch (OpenFlowException failed) {
            throw failure("send a frame through", failed);
        } finally {
            callLock.unlock();
        }
    }

    @Override
    public ConnectionTable connections() {
        return connections;
    }

    /** Returns the switch as the controller of source NAT uses it. */
    public NatSwitch sourceNat() {
        return sourceNat;
    }

    /** Returns the switch as the controller of source ports uses it. */
    public SourcePortSwitch sourcePorts() {
        return sourcePorts;
    }

    /** Returns the sender of path checks. They wait for no other call. */
    public PathChecker pathChecker() {
        return pathChecker;
    }

    private void sendUnconfirmed(List<? extends PacketInResponse> requests) {
        OpenFlowConnection open = connection;
        if (open != null) {
            open.sendUnconfirmed(requests);
        }
    }

    private long meterDrops(int meter) throws DatapathException {
        lock();
        try {
            InstalledMeter installed = connect().readMeters().get(meter);
            return installed == null ? 0 : installed.droppedPackets();
        } catch (OpenFlowException failed) {
            throw failure("read", failed);
        } finally {
            callLock.unlock();
        }
    }

    private void execute(List<? extends PacketInResponse> requests) throws DatapathException {
        lock();
        try {
            connect().execute(requests);
        } catch (OpenFlowException failed) {
            throw failure("update the connection table of", failed);
        } finally {
            callLock.unlock();
        }
    }

    private void changeTransient(OvsClientTable.Change change) throws DatapathException {
        lock();
        try {
            change.apply(connect());
        } catch (OpenFlowException failed) {
            throw failure("update the transient flows of", failed);
        } finally {
            callLock.unlock();
        }
    }

    private List<InstalledFlow> dump(FlowFilter filter) throws DatapathException {
        lock();
        try {
            return connect().query(List.of(filter)).flows();
        } catch (OpenFlowException failed) {
            throw failure("read", failed);
        } finally {
            callLock.unlock();
        }
    }

    private void awaitRevalidation(OpenFlowConnection open) throws DatapathException {
        try {
            Revalidation.await(control(), bridge, () -> open.touch(scratchFlow()), () -> open.execute(List.of()));
        } catch (UnixControlException | OpenFlowException failed) {
            closeControl();
            throw new DatapathException(
                    DatapathException.Outcome.UNCONFIRMED,
                    "bridge " + bridge.name() + ": the change is committed, but revalidation was not confirmed: "
                            + failed.getMessage(),
                    failed);
        }
    }

    private UnixControl control() throws UnixControlException {
        UnixControl open = control;
        if (open == null || !open.isOpen()) {
            open = UnixControl.open(bridge.controlSocket(), bridge.timeout());
            control = open;
        }
        return open;
    }

    private Flow scratchFlow() {
        return new Flow(new FlowKey(SCRATCH_TABLE, 0, Match.of()), owner.value(), List.of());
    }

    private OpenFlowConnection connect() throws OpenFlowException {
        OpenFlowConnection open = connection;
        if (open != null && open.isOpen()) {
            return open;
        }
        if (open != null) {
            LOG.warn("bridge {}: connection lost: {}", bridge.name(), open.failure());
            open.close();
        }
        connection = null;
        reader = null;
        closeControl();
        open = client.connect(bridge.managementSocket());
        open.setPacketInHandler(packetInHandler::handle);
        connection = open;
        sourceNat.onConnect();
        LOG.info("bridge {}: connected to {} with OpenFlow 1.5", bridge.name(), bridge.managementSocket());
        if (closed) {
            open.close();
        }
        return open;
    }

    private void closeControl() {
        UnixControl open = control;
        if (open != null) {
            open.close();
        }
        control = null;
    }

    private DatapathException failure(String verb, OpenFlowException failed) {
        DatapathException.Outcome outcome = switch (failed.kind()) {
            case REFUSED -> DatapathException.Outcome.REFUSED;
            case UNREACHABLE, TIMEOUT, PROTOCOL ->
                failed.maybeApplied() ? DatapathException.Outcome.UNKNOWN : DatapathException.Outcome.UNREACHABLE;
        };
        String message = "cannot " + verb + " bridge " + bridge.name() + " ("
                + outcome.name().toLowerCase(Locale.ROOT) + "): " + failed.getMessage();
        return new DatapathException(outcome, message, failed);
    }

    private void lock() throws DatapathException {
        try {
            if (!callLock.tryLock(bridge.timeout().toNanos(), TimeUnit.NANOSECONDS)) {
                throw new DatapathException(
                        DatapathException.Outcome.UNREACHABLE,
                        "bridge " + bridge.name() + " was busy with another call for "
                                + bridge.timeout().toMillis() + " ms");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new DatapathException(
                    DatapathException.Outcome.UNREACHABLE, "interrupted while waiting for another call", interrupted);
        }
        if (closed) {
            callLock.unlock();
            throw new DatapathException(
                    DatapathException.Outcome.UNREACHABLE, "bridge " + bridge.name() + ": the datapath is closed");
        }
    }

    @Override
    public Fingerprint fingerprint(MacAddress source, MacAddress destination) throws DatapathException {
        Optional<Fingerprint> early = prefetched.take(source, destination);
        return early.isPresent() ? early.get() : fingerprint(source, destination, Corpus.FINGERPRINT_TUPLES);
    }

    /**
     * Measures the switch's hashes on the first tuples of the corpus.
     *
     * @param count number of tuples
     * @throws DatapathException if the switch could not be queried
     */
    public Fingerprint fingerprint(MacAddress source, MacAddress destination, int count) throws DatapathException {
        Fingerprint found =
                marks.measure(new SlotProbe(bridge, source, destination).fingerprint(count), Corpus.tuples(count));
        // An operator who manages the bridge can give it another datapath than the configured one.
        return found.mark().isPresent() && !BridgeTypes.read(bridge).datapath().equals(DatapathType.SYSTEM.ovsName())
                ? found.withMarkError("bridge %s does not use the kernel datapath".formatted(bridge.name()))
                : found;
    }

    /**
     * Measures the fingerprint for the first call of {@link #fingerprint(MacAddress, MacAddress)}. Does nothing without
     * a connection.
     *
     * @throws DatapathException if the switch could not be queried
     */
    public void prefetchFingerprint(MacAddress source, MacAddress destination) throws DatapathException {
        OpenFlowConnection open = connection;
        if (open != null) {
            prefetched.measure(
                    open, source, destination, () -> fingerprint(source, destination, Corpus.FINGERPRINT_TUPLES));
        }
    }

    /** Marks the ports that the dumped flows require, and returns the dump. */
    private SwitchSnapshot updateMarks(SwitchSnapshot dump) {
        marks.onFlowDump(dump);
        sourcePorts.onFlowDump(dump);
        return dump;
    }

    @Override
    public boolean connected() {
        OpenFlowConnection open = connection;
        return open != null && open.isAlive();
    }

    @Override
    public long flowModsSent() {
        return client.flowModsSent();
    }

    /** Returns the number of flow changes by other clients that the switch has reported. */
    public long foreignChanges() {
        return client.foreignChanges();
    }

    /** Returns the number of packets rejected with a TCP reset or ICMP error because their pool is empty. */
    public long rejections() {
        return packetInHandler.rejections();
    }

    /** Returns the number of ICMP errors forwarded to members and clients. */
    public long errorsForwarded() {
        return packetInHandler.errorsForwarded();
    }

    /** Queries the number of conntrack entries, with a timeout of half a second. */
    public TrackedConnections trackedConnections() {
        return zoneManager.count();
    }

    /** Returns the number of connections closed because of malformed OpenFlow 1.5 messages. */
    public long protocolErrors() {
        return client.protocolErrors();
    }

    @Override
    public void close() {
        closed = true;
        OpenFlowConnection open = connection;
        if (open != null) {
            open.close();
        }
        closeControl();
        conntrack.close();
        leaseGate.close();
        client.close();
    }
}
