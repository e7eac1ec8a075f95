package io.quorumlb.ovs.testbed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.linux.network.LoopbackVips;
import io.quorumlb.linux.redirect.SharedInterface;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.SlotMarks;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.admission.ConnectionRateFlows;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.FlowCounters;
import io.quorumlb.ovs.pipeline.counter.PacketCount;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.testing.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node of a {@link FlatNetwork}: a host whose only interface is shared with an Open vSwitch by tc filters. */
public final class FlatNode implements AutoCloseable {
    private static final SharedInterface SHARED = new SharedInterface("eth0", "lbh", "lbs");

    private final int number;
    private final FlatHost host;
    private final PrivateSwitch ovs;
    private final FlatNatController nat;
    private final SortedSet<IpAddress> redirected = new TreeSet<>();
    private volatile Optional<SwitchIntent> intent = Optional.empty();
    private @Nullable OvsDatapath datapath;
    private SlotMarks marks = SlotMarks.NONE;

    FlatNode(int number, FlatHost host, Path directory, Supplier<List<FlatNode>> cluster) {
        nat = new FlatNatController(this, cluster);
        this.number = number;
        this.host = host;
        var _ = host.namespace().call(() -> {
            SHARED.repairVeth();
            SHARED.repairFilters();
            return SHARED.read();
        });
        if (!PrivateSwitch.onKernel()) {
            host.namespace().run("ethtool", "-K", "lbh", "tx", "off");
        }
        ovs = PrivateSwitch.inNamespace(directory, host.namespace());
        ovs.vsctl(
                "add-port",
                PrivateSwitch.BRIDGE,
                "lbs",
                "--",
                "set",
                "interface",
                "lbs",
                "ofport_request=" + FlatFixture.PORT);
    }

    /** Returns the node's number, counted from 1. */
    public int number() {
        return number;
    }

    public MacAddress mac() {
        return FlatFixture.nodeMac(number);
    }

    /** Returns the node's own network stack. */
    public FlatHost host() {
        return host;
    }

    public PrivateSwitch ovs() {
        return ovs;
    }

    public FlatNatController nat() {
        return nat;
    }

    public OvsBridge bridge() {
        return new OvsBridge(ovs.directory(), PrivateSwitch.BRIDGE, Await.HANG, Await.HANG);
    }

    /** Returns the controller's connection, which handles packet-ins according to the last installed intent. */
    public OvsDatapath datapath() {
        if (datapath == null) {
            datapath = new OvsDatapath(
                    bridge(),
                    new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                    new ConntrackZones.Unconfigured(),
                    SwitchWatcher.none(),
                    () -> intent,
                    () -> host.namespace().call(ConntrackSockets.LOCAL::open));
            marks = PrivateSwitch.onKernel() ? new NamespaceMarks(host.namespace(), SHARED.name()) : SlotMarks.NONE;
            DualStackLab.connected(datapath.markedBy(marks));
            nat.start(datapath);
        }
        return datapath;
    }

    /** Returns the number of packets that the installed flows and meters have counted. */
    public long counted(FlowCounterKey key) {
        try {
            return FlowCounters.none()
                    .read(datapath().readBack(), _ -> true)
                    .totals()
                    .getOrDefault(key, PacketCount.ZERO)
                    .packets();
        } catch (DatapathException failed) {
            throw new AssertionError(failed);
        }
    }

    /** Installs an intent's flows, redirects its addresses to the switch, and checks the result by a flow dump. */
    public void install(SwitchIntent desired) throws DatapathException {
        SortedSet<IpAddress> addresses = new TreeSet<>();
        desired.listeners().forEach(listener -> addresses.add(listener.vip()));
        desired.segments().values().forEach(segment -> {
            addresses.addAll(segment.gateways());
            addresses.addAll(segment.sources());
            addresses.addAll(segment.vips().keySet());
        });
        redirect(addresses);
        intent = Optional.of(desired);
        datapath().install(delta(desired));
        FlowDelta remaining = delta(desired);
        if (!remaining.isEmpty()) {
            throw new AssertionError("the flow dump differs from the installed flows: " + remaining);
        }
        nat.onInstalled(desired);
    }

    /** Returns the changes that the switch needs to match an intent. */
    public FlowDelta delta(SwitchIntent desired) throws DatapathException {
        SwitchSnapshot snapshot = datapath().readBack();
        return FlowDelta.between(snapshot.ownFlows(), Pipeline.flows(desired))
                .withGroups(snapshot.groups(), SlotFunctions.groups(desired))
                .withMeters(snapshot.meters(), ConnectionRateFlows.meters(desired));
    }

    /** Adds tc filters for more addresses. */
    public void redirect(SortedSet<IpAddress> addresses) {
        if (redirected.addAll(addresses)) {
            SharedInterface.Redirects found = host.namespace().call(() -> {
                SHARED.redirect(redirected);
                return SHARED.read();
            });
            assertEquals(new SharedInterface.Redirects(redirected, true, ""), found);
        }
    }

    /** Gives the host VIPs, as a member of a direct pool. */
    public void holdVips(List<IpAddress> vips) {
        host.namespace().run("sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1", "net.ipv4.conf.all.arp_announce=2");
        assertEquals(Set.copyOf(vips), host.namespace().call(() -> {
            for (IpAddress vip : vips) {
                LoopbackVips.add(vip);
            }
            return LoopbackVips.read();
        }));
    }

    /** Passes the balanced packets of exactly these nodes to the host. */
    public void deliverFrom(List<FlatNode> nodes) {
        List<MacAddress> senders = nodes.stream().map(FlatNode::mac).toList();
        assertEquals(Set.copyOf(senders), host.namespace().call(() -> {
            SHARED.deliverFrom(senders);
            return SHARED.readFilters().senders();
        }));
    }

    /** Sends gratuitous ARP or an unsolicited neighbour advertisement for an address. */
    public void announce(IpAddress address) throws DatapathException {
        for (AddressFrame frame : AddressFrame.announcements(mac(), address)) {
            datapath().packetOut(FlatFixture.PORT, frame.bytes());
        }
    }

    /** Closes the controller's connection, as a crash would. The next call of {@link #datapath} opens a new one. */
    public void stopController() {
        if (datapath != null) {
            nat.stop();
            datapath.close();
            marks.close();
            datapath = null;
        }
    }

    /** Starts ovs-vswitchd again, without flows, after {@link PrivateSwitch#kill}. */
    public void restartSwitch() {
        ovs.restart("lbs");
    }

    @Override
    public void close() {
        stopController();
        ovs.close();
    }
}
