package io.quorumlb.simulation;

import io.quorumlb.net.BalancedPackets;
import io.quorumlb.net.ClientRateTag;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.LocalDelivery;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.flow.SwitchSilence;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.Bundles;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedConntrack;
import io.quorumlb.simulated.ovs.SimulatedSwitch;
import io.quorumlb.simulated.ovs.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A node's simulated switch, with call latency and injectable faults. */
final class SimSwitch {
    /** Longest time of one call. */
    static final Duration CALL_MAX = Duration.ofMillis(3_200);

    private static final Duration NOTICE = Duration.ofMillis(1);

    private static final Duration SOCKET_BUFFER_LASTS = Duration.ofSeconds(1);
    private static final int FOREIGN_TABLE = 160;
    private static final long FOREIGN_COOKIE = 0xf00dL;
    private static final Verdict NOT_REDIRECTED = new Verdict.Dropped(0, Verdict.Cause.NO_SWITCH, List.of());

    private static final ConntrackZones ZONES = new ConntrackZones.Unconfigured();

    /** Small enough to split the changes of a simulated cluster. */
    private static final Bundles BUNDLES = new Bundles(100, 2);

    /** Packets to send through it. */
    final PacketCorpus corpus;

    private final World world;
    private final SimNode node;
    private final SeededRandom dice;
    private final SeededRandom parts;
    private final SeededRandom echoes;
    private final SimulatedSwitch model;
    private final List<Flow> foreign = new ArrayList<>();
    private SortedSet<IpAddress> redirected = new TreeSet<>();
    private LocalDelivery local = LocalDelivery.NONE;
    private final SortedSet<Integer> removedSets = new TreeSet<>();
    private Duration slowness = Duration.ZERO;
    private int cuts;
    private int stops;
    private int freezes;
    private long frozenAt;
    private boolean silent;
    private long leaseWrittenAt;
    private boolean touched = true;
    private long ownTrafficVersion = -1;
    private final List<String> ownTraffic = new ArrayList<>();
    private long ownersVersion = -1;
    private SortedMap<Integer, List<Integer>> owners = new TreeMap<>();
    private SortedMap<Integer, List<Integer>> ownersRead = new TreeMap<>();
    private long faultAt;
    private long damagedAt = Long.MIN_VALUE;

    private long resumedAt;
    private boolean altered;
    private boolean losesReports;
    private final List<SimulatedSwitch.Failure> failures = new ArrayList<>();
    private final Set<Flow> alteredFlows = new HashSet<>();
    private final List<Packet> waitingCopies = new ArrayList<>();

    SimSwitch(World world, SimNode node, SeededRandom dice) {
        this.world = world;
        this.node = node;
        this.dice = dice;
        this.parts = dice.fork("parts");
        this.echoes = dice.fork("echoes");
        this.corpus = new PacketCorpus(world, node);
        this.model = new SimulatedSwitch(
                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                world.topology.ports(node.id).values(),
                world::now,
                frame -> world.lan.send(node, frame));
        if (world.settings.has(Trait.PACKET_MARK)) {
            model.setFingerprint(Fingerprint.predicted().withPredictedMarks());
        }
    }

    /** Reads the switch after a while; the answer comes after another. */
    void read(Consumer<NodeEvent> answer) {
        // A large switch is read in parts.
        if (parts.percent(10)) {
            call(answer, () -> NodeEvent.SwitchPartlyRead::new);
            return;
        }
        call(answer, () -> {
            try {
                SwitchSnapshot snapshot = model.readBack();
                touched = false;
                if (altered) {
                    altered = false;
                    world.faults.record();
                }
                SortedMap<Integer, List<Integer>> held = owners();
                return () -> {
                    ownersRead = held;
                    return new NodeEvent.SwitchRead(snapshot, model.flowModsSent());
                };
            } catch (DatapathException e) {
                return () -> new NodeEvent.SwitchFailed(e.getMessage());
            }
        });
    }

    /** Reads some pools after a while; the answer comes after another. */
    void read(SortedSet<Integer> pools, Consumer<NodeEvent> answer) {
        call(answer, () -> {
            try {
                SwitchSnapshot part = model.readBack(pools);
                SortedMap<Integer, List<Integer>> held = new TreeMap<>(owners());
                return () -> {
                    SortedMap<Integer, List<Integer>> known = new TreeMap<>(ownersRead);
                    known.keySet().removeIf(set -> pools.contains(SlotSets.poolOf(set)));
                    held.forEach((set, owners) -> {
                        if (pools.contains(SlotSets.poolOf(set))) {
                            known.put(set, owners);
                        }
                    });
                    ownersRead = known;
                    return new NodeEvent.PoolsRead(pools, part, model.flowModsSent());
                };
            } catch (DatapathException e) {
                return () -> new NodeEvent.SwitchFailed(e.getMessage());
            }
        });
    }

    /** Changes the switch after a while; the answer comes after another. */
    void change(FlowDelta delta, Consumer<NodeEvent> answer) {
        call(answer, () -> {
            try {
                SwitchChecks.Change before = world.checks.switches.before(node);
                long version = model.version();
                try {
                    install(world.mischief.bundle(delta));
                } finally {
                    if (model.version() != version) {
                        world.checks.switches.changed(node, before, touched);
                    }
                }
                return NodeEvent.SwitchChanged::new;
            } catch (DatapathException e) {

                return () -> new NodeEvent.ChangeUnconfirmed(e.getMessage());
            }
        });
    }

    /** Commits the bundles of a change one by one. The controller may crash between them. */
    private void install(FlowDelta delta) throws DatapathException {
        FlowSet known =
                node.state().datapath().snapshot().map(SwitchSnapshot::own).orElse(FlowSet.EMPTY);
        List<FlowDelta> bundles = delta.changesMeters() ? List.of(delta) : BUNDLES.of(delta, known);
        if (!failures.isEmpty()) {
            model.failNext(1, failures.getFirst());
        }
        model.install(bundles.getFirst());
        for (FlowDelta bundle : bundles.subList(1, bundles.size())) {
            bundle.delete().forEach(key -> SlotFlows.setOf(key).ifPresent(removedSets::add));
        }
        for (FlowDelta bundle : bundles.subList(1, bundles.size())) {
            if (world.crashesBetweenBundles.test(node)) {
                throw new DatapathException(DatapathException.Outcome.UNKNOWN, "the controller has crashed");
            }
            List<PacketCorpus.Fate> before = fates();
            model.install(bundle);
            if (!touched && !before.equals(fates())) {
                throw new InvariantViolation(
                        Invariant.FIRST_BUNDLE_CHANGES_ALL_FORWARDING,
                        "a later bundle of a change on %s has changed its forwarding".formatted(node.id));
            }
        }
    }

    private List<PacketCorpus.Fate> fates() {
        return IntStream.range(0, PacketCorpus.SIZE).mapToObj(corpus::fate).toList();
    }

    /** Returns the connection table, whose calls take no time. */
    ConnectionTable connections() {
        return model.connections();
    }

    /** Returns the switch for a new controller's source NAT, whose calls take no time. */
    NatSwitch openSourceNat() {
        model.resetSourceNat();
        return model.sourceNat();
    }

    boolean hasClientLease(int pool) {
        return model.hasClientLease(pool);
    }

    /** Sets the timeouts of source NAT's zones, as the host setup does. */
    void setTimeouts(ConntrackTimeouts timeouts) {
        model.conntrack().setTimeouts(ZONES.clientSide(), timeouts);
        model.conntrack().setTimeouts(ZONES.memberSide(), timeouts);
    }

    /** Limits the number of source NAT connections. */
    void limitSourceNat(int connections) {
        model.conntrack().limit(ZONES.clientSide(), connections);
    }

    /** Returns the member ID of a source NAT connection; empty unless the switch has both of its entries. */
    Optional<Integer> sourceNatMember(Tuple request, Tuple reply) {
        return model.conntrack()
                .lookUp(ZONES.clientSide(), request)
                .filter(client -> model.conntrack()
                        .lookUp(ZONES.memberSide(), reply)
                        .filter(member ->
                                member.original().equals(client.reply().reversed()))
                        .isPresent())
                .map(client -> client.mark() & (int) ConntrackMark.MEMBER);
    }

    /** Asks for the fingerprint after a while; the answer comes after another. */
    void fingerprint(NodeEffect.TakeFingerprint take, Consumer<NodeEvent> answer) {
        call(answer, () -> {
            try {
                Fingerprint found = model.fingerprint(take.source(), take.destination());
                return () -> new NodeEvent.FingerprintTaken(take.number(), found);
            } catch (DatapathException e) {
                return () -> new NodeEvent.FingerprintFailed(take.number(), e.getMessage());
            }
        });
    }

    /** Writes to the lease gate after a delay, in order, and also while the switch hangs. */
    void writeLease(NodeEffect.WriteLease write, Consumer<NodeEvent> answer) {
        int life = node.life();
        leaseWrittenAt =
                Math.max(leaseWrittenAt, world.now()) + dice.millis(1, 20).toNanos();
        world.scheduler.after(Duration.ofNanos(leaseWrittenAt - world.now()), () -> {
            if (node.life() == life && node.running()) {
                model.writeLease(write.update());
                answer.accept(new NodeEvent.LeaseWritten(write.number(), ""));
            }
        });
    }

    List<MacAddress> leasedTags() {
        return model.leasedTags();
    }

    /** Sends frames after a while; nothing answers. */
    void send(NodeEffect.SendFrames send) {
        call(_ -> {}, () -> {
            for (AddressFrame frame : send.frames()) {
                try {
                    model.packetOut(send.port(), frame.bytes());
                    world.lan.send(node, send.port(), frame);
                } catch (DatapathException _) {
                    // Sent again later.
                }
            }
            return NodeEvent.Tick::new;
        });
    }

    private void call(Consumer<NodeEvent> answer, Supplier<Supplier<NodeEvent>> work) {
        int life = node.life();
        world.scheduler.after(delay(), () -> {
            if (freezes > 0 && cuts == 0) {
                // The request waits in the socket until the switch runs again.
                call(answer, work);
                return;
            }
            // What a controller that has died meanwhile had not yet committed goes with its connection.
            if (node.life() == life && node.running()) {
                Supplier<NodeEvent> result = work.get();
                world.scheduler.after(delay(), () -> answer.accept(result.get()));
            }
        });
    }

    private Duration delay() {
        return dice.between(Duration.ofNanos(200_000), Duration.ofMillis(4))
                .plus(dice.between(Duration.ZERO, slowness));
    }

    /** Returns the owners of the slots by pool, as the switch holds them now. */
    SortedMap<Integer, List<Integer>> owners() {
        if (ownersVersion != model.version()) {
            ownersVersion = model.version();
            List<Flow> flows = model.flows();
            owners = new TreeMap<>(SlotOwners.of(flows));
            // The rest of a removed set is no table, until the set is installed again.
            removedSets.removeIf(set -> !owners.containsKey(set)
                    || flows.stream().map(Flow::key).anyMatch(SlotSets.failCloseKey(set)::equals));
            owners.keySet().removeAll(removedSets);
        }
        return owners;
    }

    /** Returns true while an interrupted change has left slots of a removed set behind. */
    boolean holdsRemovedSlots() {
        var _ = owners();
        return !removedSets.isEmpty();
    }

    /** Returns the owners of the slots as the controller has read them last. */
    SortedMap<Integer, List<Integer>> ownersRead() {
        return ownersRead;
    }

    /** Returns the entries of the connection table. */
    List<StoredEntry> entries() {
        return ZONES.table(DatapathType.NETDEV).stream()
                .flatMap(zone -> model.conntrack().entries(zone).stream())
                .toList();
    }

    List<Flow> flows() {
        return model.flows();
    }

    /** Returns true if the flows drop unknown connections until a table has been transferred. */
    boolean isFilling() {
        return flows().stream().anyMatch(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.FILLING));
    }

    Verdict trace(Packet packet) {
        return reaches(packet) ? model.trace(packet) : NOT_REDIRECTED;
    }

    Verdict trace(Packet packet, SimulatedConntrack memory) {
        return reaches(packet) ? model.trace(packet, memory) : NOT_REDIRECTED;
    }

    /** Receives a frame, which may make the switch learn a flow. */
    void receive(Packet packet) {
        long version = model.version();
        if (forwards() && reaches(packet)) {
            var _ = model.forward(packet);
        }
        if (model.version() != version) {
            report(new NodeEvent.FlowsModified());
        }
    }

    /** Sends a packet of real traffic through the flows. */
    Verdict forward(Packet packet) {
        return forwards() && reaches(packet) ? model.forward(packet) : NOT_REDIRECTED;
    }

    /** Receives the copy of a connection. A paused switch keeps it only if it resumes soon. */
    void receiveCopy(Packet copy) {
        if (freezes == 0) {
            var _ = model.forward(copy);
        } else {
            waitingCopies.add(copy);
            world.scheduler.after(SOCKET_BUFFER_LASTS, () -> waitingCopies.remove(copy));
        }
    }

    /** Returns true if the controller answers the dropped packet with a reset or an ICMP error. */
    boolean rejects(Verdict verdict) {
        return verdict.path().stream().anyMatch(model::sendsToController);
    }

    /** On a shared link the switch receives only the frames that the host's tc filters redirect. */
    private boolean reaches(Packet packet) {
        return !world.settings.network().flat()
                || packet.inPort() == SimVipProbe.PORT.number()
                || (packet.isTunnelled()
                        && packet.address(Field.TUN_DST).equals(world.topology.clusterAddress(node.id)))
                || redirected.contains(packet.destination())
                || redirected.contains(packet.address(Field.ARP_TPA));
    }

    /** Returns the addresses of the tc filters, which outlive both the controller and the switch. */
    SortedSet<IpAddress> redirected() {
        return redirected;
    }

    LocalDelivery local() {
        return local;
    }

    /** Returns true if the tc filters pass a packet to the host, and the host has its destination. */
    boolean deliversToHost(Packet packet) {
        return packet.get(Field.IP_TTL) == BalancedPackets.TTL
                && local.senders().contains(packet.sourceMac())
                && local.vips().contains(packet.destination());
    }

    void redirect(SortedSet<IpAddress> addresses, LocalDelivery delivery) {
        local = delivery;
        redirected = addresses;
    }

    /** Returns true if the switch is neither stopped nor frozen. */
    boolean forwards() {
        return stops == 0 && freezes == 0;
    }

    boolean isPaused() {
        return freezes > 0;
    }

    boolean hasForwardedFor(Duration time) {
        return forwards() && world.now() - resumedAt >= time.toNanos();
    }

    /** Returns true if another program has changed our flows since the controller last read them all. */
    boolean isAltered() {
        return altered;
    }

    /** Returns true if flows were lost or altered within the time, or since the controller last read them all. */
    boolean wasDamagedWithin(Duration time) {
        return touched || stops > 0 || world.now() < damagedAt + time.toNanos();
    }

    List<Integer> meterRates(Flow flow) {
        return model.meters(flow.key()).stream().map(Meter::rate).toList();
    }

    /** Returns the limit per client that a flow writes into a first packet; empty for any other flow. */
    Stream<Integer> clientRate(Flow flow) {
        return flow.key().table() == PipelineTable.CONNECTION_RATE.id()
                        && flow.instructions().stream().findFirst().orElse(null)
                                instanceof Instruction.ApplyActions(var actions)
                ? actions.stream()
                        .flatMap(action -> action instanceof Action.SetField set && set.field() == Field.ETH_DST
                                ? Stream.of((int) set.value() & ClientRateTag.RATE_MAX)
                                : Stream.empty())
                : Stream.empty();
    }

    /** Returns the limits per client on a packet's path. */
    List<Integer> clientRates(Verdict verdict) {
        List<FlowKey> limits = verdict.path().stream()
                .filter(key -> key.table() == PipelineTable.CONNECTION_RATE.id())
                .toList();
        return limits.isEmpty()
                ? List.of()
                : model.flows().stream()
                        .filter(flow -> limits.contains(flow.key()))
                        .flatMap(this::clientRate)
                        .toList();
    }

    /** Returns the rates of the meters on a packet's path. */
    List<Integer> meterRates(Verdict verdict) {
        return verdict.path().stream()
                .flatMap(key -> model.meters(key).stream())
                .map(Meter::rate)
                .toList();
    }

    /** Returns true if the node's probes to the segment leave and come back. On a shared link they bypass the switch. */
    boolean carriesOwnTraffic(String segment) {
        if (!world.lan.isAttached(node.id, segment)) {
            return false;
        }
        if (world.settings.network().flat()) {
            return true;
        }
        if (!forwards()) {
            return false;
        }
        if (segment.equals(world.topology.uplink())) {
            return !model.flows().isEmpty();
        }
        if (ownTrafficVersion != model.version()) {
            ownTrafficVersion = model.version();
            ownTraffic.clear();
            world.topology.segments().stream().filter(this::passes).forEach(ownTraffic::add);
        }
        return ownTraffic.contains(segment);
    }

    private boolean passes(String segment) {
        int port = SimTopology.port(segment);
        int internal = SimTopology.internal(segment);
        var mac = SimTopology.ownMac(node.id, segment);
        var own = world.topology.own(node.id, segment);
        var there = world.topology.key(world.topology.hostIn(segment)).ipv4().orElseThrow();
        Packet out =
                Packet.tcp(internal, mac, world.hosts.mac(world.topology.hostIn(segment)), own, 40_000, there, 8080);
        Packet back = Packet.tcp(port, world.hosts.mac(world.topology.hostIn(segment)), mac, there, 8080, own, 40_000);
        return leavesBy(out, port) && leavesBy(back, internal);
    }

    private boolean leavesBy(Packet packet, int port) {
        return model.trace(packet) instanceof Verdict.Sent sent && sent.first().port() == port;
    }

    // ---- what befalls it ----

    private void fail() {
        faultAt = world.now();
    }

    /** Returns how long nothing has been wrong with it. */
    Duration soundFor() {
        return isSound() ? Duration.ofNanos(world.now() - faultAt) : Duration.ZERO;
    }

    boolean isSound() {
        return cuts == 0 && forwards() && failures.isEmpty() && slowness.isZero();
    }

    /** Returns true if the controller cannot reach the switch. */
    boolean isCut() {
        return cuts > 0;
    }

    boolean isStopped() {
        return stops > 0;
    }

    void cut() {
        report(new NodeEvent.SwitchLost("the connection was cut"));
        cuts++;
        model.disconnect();
    }

    /** Says something unasked, if there is a connection to say it on. */
    private void report(NodeEvent event) {
        int life = node.life();
        if (cuts == 0 && stops == 0) {
            world.scheduler.after(NOTICE, () -> node.deliver(life, event));
        }
    }

    void repair() {
        fail();
        cuts--;
        if (cuts == 0) {
            model.reconnect();
        }
    }

    void stop() {
        report(new NodeEvent.SwitchLost("the switch closed the connection"));
        stops++;
        touched = true;
        foreign.clear();
        model.stop();
        if (world.topology.hasRacks()) {
            // The watchdog does that, or the host's end. A spare route to an empty switch would beat the peers'
            // backups.
            node.bird.withdraw();
        }
        world.faults.record();
    }

    void start() {
        fail();
        stops--;

        damagedAt = world.now();
        resumedAt = world.now();
        touched = true;
        if (stops == 0) {
            model.start();
        }
        world.faults.record();
    }

    void freeze() {
        freezes++;
        if (freezes == 1) {
            long since = world.now();
            int life = node.life();
            frozenAt = since;
            // The controller's last echo request was answered up to one period ago.
            Duration period = new TrafficTimers(world.latest().failoverTime()).round();
            Duration answered = echoes.between(Duration.ZERO, period);
            world.scheduler.after(period.multipliedBy(2).minus(answered), () -> {
                if (freezes > 0 && frozenAt == since && node.life() == life && node.acting() && !silent) {
                    silent = true;
                    report(new NodeEvent.SwitchSilenceChanged(SwitchSilence.UNEXPLAINED));
                }
            });
        }
    }

    void thaw() {
        fail();
        freezes--;
        if (freezes == 0 && silent) {
            silent = false;
            report(new NodeEvent.SwitchSilenceChanged(SwitchSilence.NONE));
        }
        resumedAt = world.now();
        List<Packet> copies = List.copyOf(waitingCopies);
        waitingCopies.clear();
        copies.forEach(this::receiveCopy);
    }

    void slow(Duration most) {
        fail();
        slowness = most;
    }

    /** Loses a share of the packet-ins of source NAT from now on. */
    void loseReports(int percent, SeededRandom chance) {
        losesReports = percent > 0;
        model.losePacketIns(() -> chance.percent(percent));
    }

    boolean losesReports() {
        return losesReports;
    }

    /** Makes every change fail until the returned action runs. */
    Runnable failChanges(SimulatedSwitch.Failure how) {
        failures.add(how);
        return () -> {
            failures.remove(how);
            fail();
        };
    }

    void addForeign() {
        if (stops > 0) {
            return;
        }
        for (int i = 0; i < 3; i++) {
            var flow =
                    new Flow(new FlowKey(FOREIGN_TABLE, 100 + dice.below(1000), Match.of()), FOREIGN_COOKIE, List.of());
            foreign.removeIf(other -> other.key().equals(flow.key()));
            foreign.add(flow);
            model.put(flow);
        }
        report(new NodeEvent.FlowsModified());
    }

    void removeForeign() {
        foreign.forEach(flow -> model.remove(flow.key()));
        foreign.clear();
        report(new NodeEvent.FlowsModified());
    }

    List<Flow> foreign() {
        return foreign;
    }

    /** Somebody deletes or bends some of our flows, under our cookie. */
    void alter(int count, SeededRandom random) {
        fail();
        altered = true;
        damagedAt = world.now();
        touched = true;
        List<Flow> own = model.flows().stream()
                .filter(flow -> (flow.cookie() & Cookie.OWNER_MASK) == Cookie.OWNER)
                .toList();
        for (int i = 0; i < count && !own.isEmpty(); i++) {
            Flow flow = random.pick(own);
            alteredFlows.add(flow);
            if (random.percent(50)) {
                model.remove(flow.key());
            } else {
                model.alter(flow.key(), this::bent);
            }
        }
        report(new NodeEvent.FlowsModified());
    }

    /** Returns true if another program has changed one of the flows, and it is not yet as it was. */
    boolean hasAltered(Set<FlowKey> flows) {
        return alteredFlows.stream()
                .anyMatch(original ->
                        flows.contains(original.key()) && !model.flows().contains(original));
    }

    private Flow bent(Flow flow) {
        List<Instruction> bent = new ArrayList<>();
        for (Instruction instruction : flow.instructions()) {
            bent.add(
                    instruction instanceof Instruction.ApplyActions(List<Action> actions)
                            ? bent(actions)
                            : instruction);
        }
        return new Flow(flow.key(), flow.cookie(), bent);
    }

    private Instruction bent(List<Action> actions) {
        return new Instruction.ApplyActions(actions.stream()
                .<Action>map(action -> action instanceof Action.SetField set && set.field() == Field.REG2
                        ? new Action.SetField(Field.REG2, 1 + dice.below(5))
                        : action)
                .toList());
    }

    Optional<String> lostForeign() {
        List<Flow> held = model.flows();
        return foreign.stream()
                .filter(flow -> !held.contains(flow))
                .map(Flow::toString)
                .findFirst();
    }
}
