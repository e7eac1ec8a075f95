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
 * The lab in another layout than BGP. It replaces a running BGP lab, which is recreated without its data afterwards. With
 * {@code QUORUMLB_SITE_AS_IS=1} the tests use a running lab of that layout.
 */
class LayoutLab implements AutoCloseable {
    private static final boolean AS_IS = System.getenv("QUORUMLB_SITE_AS_IS") != null;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final DockerClient docker;
    private final boolean replacesLab;

    /** Starts the lab, with more variables for {@code cluster-compose/up}. */
    LayoutLab(String layout, Map<String, String> options) {
        LabScript.run("cluster-compose/engine", "start");
        docker = DockerClientFactory.instance().client();
        replacesLab = !docker.listContainersCmd()
                .withNameFilter(List.of("^/quorumlb-n1$"))
                .exec()
                .isEmpty();
        if (!AS_IS) {
            recreate(layout, options);
        }
    }

    private static void recreate(String layout, Map<String, String> options) {
        Map<String, String> environment = new HashMap<>(options);
        environment.put("LAYOUT", layout);
        LabScript.run("cluster-compose/compose", "down", "--volumes", "--remove-orphans");
        LabScript.run(environment, "cluster-compose/up");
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
