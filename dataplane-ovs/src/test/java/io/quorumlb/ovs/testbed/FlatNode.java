package io.quorumlb.ovs.testbed;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.pipeline.Cookie;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.SlotFunctions;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A node of a {@link FlatNetwork}: a host whose only interface is shared with an Open vSwitch by tc filters. */
public final class FlatNode implements AutoCloseable {
    private static final String TO_SWITCH = " action mirred egress redirect dev lbh";
    private static final String COPY_TO_SWITCH = " action mirred egress mirror dev lbh";
    private static final String SOLICITATION = "match ip6 protocol 58 0xff match u8 135 0xff at 40";

    private final int number;
    private final FlatHost host;
    private final PrivateSwitch ovs;
    private final SortedSet<IpAddress> redirected = new TreeSet<>();
    private volatile Optional<SwitchIntent> intent = Optional.empty();
    private @Nullable OvsDatapath datapath;

    FlatNode(int number, FlatHost host, Path directory) {
        this.number = number;
        this.host = host;
        FlatNetwork.batch(
                directory,
                host.namespace(),
                "ip",
                List.of(
                        "link add lbh address %s type veth peer name lbs".formatted(mac()),
                        "link set lbh addrgenmode none",
                        "link set lbs addrgenmode none",
                        "link set lbh arp off up",
                        "link set lbs arp off up"));
        if (!PrivateSwitch.onKernel()) {
            host.namespace().run("ethtool", "-K", "lbh", "tx", "off");
        }
        FlatNetwork.batch(
                directory,
                host.namespace(),
                "tc",
                List.of(
                        "qdisc add dev eth0 clsact",
                        "qdisc add dev lbh clsact",
                        "filter add dev lbh ingress pref 1 protocol all u32 match ether dst " + mac()
                                + " action mirred ingress redirect dev eth0",
                        "filter add dev lbh ingress pref 2 protocol all u32 match u32 0 0"
                                + " action mirred egress redirect dev eth0",
                        "filter add dev eth0 egress pref 1 protocol all u32 match ether dst " + mac() + TO_SWITCH,
                        "filter add dev eth0 egress pref 2 protocol arp u32 match u16 1 0xffff at 6" + COPY_TO_SWITCH,
                        "filter add dev eth0 egress pref 3 protocol ipv6 u32 " + SOLICITATION + COPY_TO_SWITCH));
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

    public OvsBridge bridge() {
        return new OvsBridge(
                ovs.directory(),
                PrivateSwitch.BRIDGE,
                Duration.ofSeconds(20).multipliedBy(FlatNetwork.SLOWNESS),
                Duration.ofSeconds(20).multipliedBy(FlatNetwork.SLOWNESS));
    }

    /** Returns the controller's connection, which handles packet-ins according to the last installed intent. */
    public OvsDatapath datapath() {
        if (datapath == null) {
            datapath = new OvsDatapath(
                    bridge(), new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK), SwitchWatcher.none(), () -> intent);
        }
        return datapath;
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
    }

    /** Returns the changes that the switch needs to match an intent. */
    public FlowDelta delta(SwitchIntent desired) throws DatapathException {
        SwitchSnapshot snapshot = datapath().readBack();
        return FlowDelta.between(snapshot.ownFlows(), Pipeline.flows(desired))
                .withGroups(snapshot.groups(), SlotFunctions.groups(desired));
    }

    /** Adds tc filters for more addresses. */
    public void redirect(SortedSet<IpAddress> addresses) {
        List<String> filters = new ArrayList<>();
        addresses.stream().filter(redirected::add).forEach(address -> filters.addAll(filters(address)));
        if (!filters.isEmpty()) {
            FlatNetwork.batch(ovs.directory(), host.namespace(), "tc", filters);
        }
    }

    private List<String> filters(IpAddress address) {
        String add = "filter add dev eth0 ingress ";
        String toNode = "u32 match ether dst " + mac();
        String hex = HexFormat.of().formatHex(address.bytes());
        return switch (address) {
            case Ipv4Address _ ->
                List.of(
                        add + "pref 1 protocol ip %s match ip dst %s/32".formatted(toNode, address) + TO_SWITCH,
                        add
                                + "pref 3 protocol arp u32 match u32 0x%s 0xffffffff at 24".formatted(hex)
                                + COPY_TO_SWITCH);
            case Ipv6Address _ -> {
                var target = new StringBuilder(SOLICITATION);
                for (int word = 0; word < 4; word++) {
                    target.append(" match u32 0x%s 0xffffffff at %d"
                            .formatted(hex.substring(8 * word, 8 * word + 8), 48 + 4 * word));
                }
                yield List.of(
                        add + "pref 2 protocol ipv6 %s match ip6 dst %s/128".formatted(toNode, address) + TO_SWITCH,
                        add + "pref 2 protocol ipv6 u32 " + target + TO_SWITCH);
            }
        };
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
            datapath.close();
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
