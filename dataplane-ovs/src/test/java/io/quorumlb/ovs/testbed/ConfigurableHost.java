package io.quorumlb.ovs.testbed;

import io.quorumlb.net.IpFamily;
import io.quorumlb.testing.Prerequisites;
import java.util.Set;

/** A host on the link of a {@link FlatNetwork} with a container, a firewall and TCP settings, as real clients and servers have. */
public final class ConfigurableHost {
    /** The host discards the segments with this sequence number before conntrack sees them. */
    public static final int IGNORED_SEQUENCE = 0x1234_5678;

    private static final int CONTAINER = 60;

    /** The ways in which a host differs from a bare one. */
    public enum Trait {
        /** The sockets are in the container, behind DNAT and masquerading, as with {@code docker run -p}. */
        NAT,
        DROPS_INVALID,
        REJECTS_INVALID,
        /** Conntrack checks no sequence numbers. */
        LIBERAL,
        /** Conntrack picks up no connection in the middle. */
        STRICT,
        SYN_COOKIES,
        NO_TIMESTAMPS,
        TW_REUSE
    }

    private final FlatHost outer;
    private final FlatHost container;
    private final int network;
    private Set<Trait> traits = Set.of();

    /** Gives a host a container in an unused network. */
    public ConfigurableHost(FlatNetwork net, FlatHost outer, int network) {
        Prerequisites.program("nft");
        this.outer = outer;
        this.network = network;
        container = net.behind(outer, "container" + network, network, CONTAINER);
    }

    /** Replaces the host's settings. With {@link Trait#NAT} it publishes a port of the container. */
    public void configure(Set<Trait> chosen, int port) {
        traits = chosen;
        String invalid =
                has(Trait.REJECTS_INVALID) ? "reject with tcp reset" : has(Trait.DROPS_INVALID) ? "drop" : "accept";
        nft("""
                flush ruleset
                table inet host {
                  chain raw { type filter hook prerouting priority raw; tcp sequence %d drop; }
                  chain syns { }
                  chain rules { meta l4proto tcp ct state invalid %s; tcp flags syn / syn,ack jump syns; }
                  chain input { type filter hook input priority filter; jump rules; }
                  chain forward { type filter hook forward priority filter; jump rules; }
                }""".formatted(IGNORED_SEQUENCE, invalid));
        for (IpFamily family : has(Trait.NAT) ? IpFamily.values() : new IpFamily[0]) {
            nft("""
                    table %s nat {
                      chain publish { type nat hook prerouting priority dstnat; iifname eth0 tcp dport %d dnat to %s; }
                      chain hide { type nat hook postrouting priority srcnat; oifname eth0 meta l4proto tcp masquerade; }
                    }""".formatted(
                    family == IpFamily.IPV4 ? "ip" : "ip6", port, FlatFixture.address(family, network, CONTAINER)));
        }
        outer.namespace()
                .run(
                        "sysctl",
                        "-qw",
                        "net.netfilter.nf_conntrack_tcp_be_liberal=" + (has(Trait.LIBERAL) ? 1 : 0),
                        "net.netfilter.nf_conntrack_tcp_loose=" + (has(Trait.STRICT) ? 0 : 1),
                        // As kube-proxy sets it. The tests expire the entries by themselves.
                        "net.netfilter.nf_conntrack_tcp_timeout_close_wait=3600");
        sockets()
                .namespace()
                .run(
                        "sysctl",
                        "-qw",
                        "net.ipv4.tcp_syncookies=" + (has(Trait.SYN_COOKIES) ? 2 : 1),
                        "net.ipv4.tcp_timestamps=" + (has(Trait.NO_TIMESTAMPS) ? 0 : 1),
                        "net.ipv4.tcp_tw_reuse=" + (has(Trait.TW_REUSE) ? 1 : 0));
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns the host that has the sockets. */
    public FlatHost sockets() {
        return has(Trait.NAT) ? container : outer;
    }

    /** Responds to every SYN with a reset, as a firewall does for a server that is full or stops. */
    public void rejectSyns() {
        nft("add rule inet host syns meta l4proto tcp reject with tcp reset");
    }

    public void acceptSyns() {
        nft("flush chain inet host syns");
    }

    /** Empties the conntrack table, as a short timeout or a restart of the firewall does. */
    public void forgetConnections() {
        outer.succeed("forget");
    }

    private void nft(String commands) {
        outer.namespace().run("nft", commands);
    }
}
