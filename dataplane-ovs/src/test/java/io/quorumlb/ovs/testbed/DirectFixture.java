package io.quorumlb.ovs.testbed;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.direct.VipProbeFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.VipProbes;
import io.quorumlb.testing.Namespace;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Prepares the members and nodes of a {@link FlatNetwork} for direct server return. */
public final class DirectFixture {
    /** The probe port of every node. */
    public static final SwitchPort PROBE_PORT =
            new SwitchPort(2, ProbeNetwork.INTERFACE, MacAddress.parse("02:51:55:00:00:01"));

    private DirectFixture() {}

    /** Gives a member a VIP, as the documentation describes. */
    public static void addVip(Namespace member, IpAddress vip) {
        member.run("sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1", "net.ipv4.conf.all.arp_announce=2");
        member.ip("address", "replace", vip.toString(), "dev", "lo");
    }

    /** Lets the two members on the link serve a port at the VIPs of both families. */
    public static void serve(FlatNetwork network, int port) {
        for (FlatHost member : network.members().subList(0, 2)) {
            for (IpFamily family : IpFamily.values()) {
                addVip(member.namespace(), FlatFixture.vip(family));
            }
            member.serve(port);
        }
    }

    /** Adds the probe port to a node's switch. */
    public static void addProbePort(FlatNode node) {
        String name = PROBE_PORT.name();
        node.ovs()
                .vsctl(
                        "add-port",
                        PrivateSwitch.BRIDGE,
                        name,
                        "--",
                        "set",
                        "interface",
                        name,
                        "type=internal",
                        "ofport_request=" + PROBE_PORT.number(),
                        "mac=\"%s\"".formatted(PROBE_PORT.mac()));
        Namespace host = node.host().namespace();
        host.run("ethtool", "-K", name, "tx", "off");
        host.ip("link", "set", name, "addrgenmode", "none", "arp", "off");
        host.ip("link", "set", name, "up");
        for (IpFamily family : IpFamily.values()) {
            host.ip("address", "add", ProbeNetwork.host(family).toString(), "dev", name);
        }
    }

    /** Returns a node's path to a VIP on a member. */
    public static VipProbes.Path path(int node, int member, IpAddress vip) {
        return new VipProbes.Path(
                FlatFixture.SEGMENT,
                FlatFixture.mac(FlatFixture.MEMBERS + member),
                vip,
                FlatFixture.gateway(vip.family(), node));
    }

    /** Returns a node's intent with the paths to each listener's VIP on members 1 and 2. */
    public static SwitchIntent withProbes(int node, SwitchIntent intent) {
        SortedSet<VipProbes.Path> paths = new TreeSet<>();
        for (ServedListener listener : intent.listeners()) {
            paths.add(path(node, 1, listener.vip()));
            paths.add(path(node, 2, listener.vip()));
        }
        SortedMap<IpAddress, MacAddress> peerGateways = new TreeMap<>();
        int peer = node == 1 ? 2 : 1;
        for (IpFamily family : IpFamily.values()) {
            peerGateways.put(FlatFixture.gateway(family, peer), FlatFixture.nodeMac(peer));
        }
        return intent.withProbes(Optional.of(new VipProbes(PROBE_PORT, paths, peerGateways)));
    }

    /** Returns the stand-in address that a node's switch has for a VIP on a member. */
    public static IpAddress standIn(FlatNode node, int member, IpAddress vip) throws DatapathException {
        return VipProbeFlows.installedStandIn(
                        node.datapath().readBack(),
                        FlatFixture.intent(node.number(), List.of(), List.of()).uplink(),
                        path(node.number(), member, vip))
                .orElseThrow();
    }
}
