package io.quorumlb.verify.cluster;

import com.github.dockerjava.api.DockerClient;
import io.quorumlb.ovs.testbed.LabScript;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.testcontainers.DockerClientFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The lab in its flat layout. It replaces a running BGP lab, which is recreated without its data afterwards. With
 * {@code QUORUMLB_SITE_AS_IS=1} the tests use a running flat lab.
 */
final class FlatLab implements AutoCloseable {
    static final String SOURCE_NAT_VIP = "172.30.0.50";
    static final String DIRECT_VIP = "172.30.0.51";

    private static final boolean AS_IS = System.getenv("QUORUMLB_SITE_AS_IS") != null;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final DockerClient docker = DockerClientFactory.instance().client();
    private final boolean replacesLab = !docker.listContainersCmd()
            .withNameFilter(List.of("^/quorumlb-n1$"))
            .exec()
            .isEmpty();

    private FlatLab() {}

    static FlatLab up() {
        return up(Map.of());
    }

    /** Starts the lab with more variables for {@code cluster-compose/up}. */
    static FlatLab up(Map<String, String> options) {
        LabScript.run("cluster-compose/engine", "start");
        var lab = new FlatLab();
        if (!AS_IS) {
            recreate("flat", options);
        }
        return lab;
    }

    private static void recreate(String layout, Map<String, String> options) {
        Map<String, String> environment = new HashMap<>(options);
        environment.put("LAYOUT", layout);
        LabScript.run("cluster-compose/compose", "down", "--volumes", "--remove-orphans");
        LabScript.run(environment, "cluster-compose/up");
    }

    /** Returns the address and port of a VIP's TCP listener. */
    static String listener(String vip) {
        return vip + (vip.equals(DIRECT_VIP) ? ":8081" : ":80");
    }

    static String nodeAfter(String node) {
        return Lab.NODES.get((Lab.NODES.indexOf(node) + 1) % Lab.NODES.size());
    }

    Container container(String host) {
        return new Container(docker, host);
    }

    String lbctl(String node, String arguments) {
        return container(node).shell("lbctl --timeout 60s " + arguments);
    }

    JsonNode query(String node, String arguments) {
        return JSON.readTree(lbctl(node, "-o json " + arguments));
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

    /** Returns the member's description of one request from a host: the member's name and the client that it saw. */
    JsonNode request(String host, String target) {
        return JSON.readTree(container(host).run("curl", "-fsSg", "-m", "20", "http://" + target + "/"));
    }

    /** Waits until 50 connections in a row succeed. */
    void awaitServed(String target) {
        PollTimer.start().until(target + " is served", () -> {
            Traffic traffic = Traffic.send(container("client"), target, "--count", "50", "--timeout", "3");
            return traffic.lost() == 0 ? Optional.empty() : Optional.of(traffic.toString());
        });
    }

    /** Waits until the cluster has converged, every member is up and every gateway address is on its preferred owner. */
    void awaitHealthy() {
        PollTimer timer = PollTimer.start();
        timer.until("the cluster is healthy", () -> {
            Optional<JsonNode> away = query("n1", "segment list")
                    .at("/segments/0/gateways")
                    .valueStream()
                    .filter(gateway -> !gateway.get("owner").equals(gateway.get("node")))
                    .findFirst();
            if (away.isPresent() && timer.elapsed().compareTo(Lab.FIRST_FAILBACK) > 0) {
                lbctl("n1", "node maintenance off --no-wait " + away.get().get("node"));
            }
            lbctl("n1", "cluster status");
            lbctl("n1", "status");
            return away.map(JsonNode::toString);
        });
    }

    @Override
    public void close() {
        if (AS_IS) {
            return;
        }
        if (replacesLab) {
            recreate("bgp", Map.of());
        } else if (System.getenv("QUORUMLB_KEEP_SITE") == null) {
            LabScript.run("cluster-compose/down");
        }
    }
}
