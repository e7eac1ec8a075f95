package io.quorumlb.verify.cluster;

import java.util.List;
import java.util.Map;

/** The lab in its flat layout. */
final class FlatLab extends LayoutLab {
    static final String SOURCE_NAT_VIP = "172.30.0.50";
    static final String DIRECT_VIP = "172.30.0.51";

    private FlatLab(Map<String, String> options) {
        super("flat", options);
    }

    static FlatLab up() {
        return up(Map.of());
    }

    /** Starts the lab with more variables for {@code cluster-compose/up}. */
    static FlatLab up(Map<String, String> options) {
        return new FlatLab(options);
    }

    /** Returns the address and port of a VIP's TCP listener. */
    static String listener(String vip) {
        return vip + (vip.equals(DIRECT_VIP) ? ":8081" : ":80");
    }

    static String nodeAfter(String node) {
        return Lab.NODES.get((Lab.NODES.indexOf(node) + 1) % Lab.NODES.size());
    }

    /** Returns the committed owner of a VIP, as one node knows it. */
    String owner(String node, String vip) {
        return query(node, "vip list")
                .get("vips")
                .valueStream()
                .filter(entry -> entry.get("address").asString().equals(vip))
                .map(entry -> entry.get("owner").asString())
                .findFirst()
                .orElseThrow();
    }

    /** Returns the VIP's provisional holder, if it has one, according to a node. */
    List<String> holders(String node, String vip) {
        return query(node, "vip list")
                .get("vips")
                .valueStream()
                .filter(entry -> entry.get("address").asString().equals(vip))
                .map(entry -> entry.get("provisionalHolder").asString())
                .filter(holder -> !holder.isEmpty())
                .toList();
    }

    /** Returns the nodes that respond to an ARP request; any other responder is given by its MAC address. */
    List<String> responders(String address) {
        return container("be1")
                .run("/opt/lab/who-has", address)
                .lines()
                .map(mac -> Lab.NODES.stream()
                        .filter(node -> mac(node).equals(mac))
                        .findFirst()
                        .orElse(mac))
                .toList();
    }

    private String mac(String node) {
        return container(node).run("cat", "/sys/class/net/eth0/address").strip();
    }
}
