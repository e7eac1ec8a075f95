package io.quorumlb.kube;

import io.quorumlb.kube.apiserver.KubeCodec;
import io.quorumlb.kube.model.AddressPool;
import io.quorumlb.kube.model.ForwardingChoice;
import io.quorumlb.kube.model.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The options that select Services and Nodes and shape their load balancers. */
final class ServiceOptions {
    @Option(
            names = "--cluster-id",
            required = true,
            paramLabel = "ID",
            description =
                    "Name of this Kubernetes cluster in quorumlb: 1..16 characters of a-z, 0-9 and -. Must be unique and never change.")
    String clusterId = "";

    @Option(
            names = "--address-pool",
            required = true,
            paramLabel = "NAME=RANGES",
            description =
                    "Addresses for Services: prefixes, FIRST-LAST ranges or single addresses of both families, separated by commas. Repeatable; pools are used in order.")
    List<AddressPool> addressPools = new ArrayList<>();

    @Option(
            names = "--manual-pool",
            paramLabel = "NAME",
            description =
                    "Use this address pool only for Services that request it or one of its addresses. Repeatable.")
    List<String> manualPools = new ArrayList<>();

    @Option(
            names = "--class",
            paramLabel = "NAME",
            description = "The loadBalancerClass to serve. Default: quorumlb.io/lb.")
    String loadBalancerClass = KubeCodec.STANDARD_CLASS;

    @Option(names = "--default-class", description = "Also serve Services without a loadBalancerClass.")
    boolean defaultClass;

    @Option(names = "--forwarding", paramLabel = "MODE", description = "auto, direct or source-nat. Default: auto.")
    ForwardingChoice forwarding = ForwardingChoice.AUTO;

    @Option(
            names = "--routed-segment",
            paramLabel = "NAME",
            description =
                    "The segment whose router leads to Nodes outside all segments. Default: the first with a router, by name.")
    Optional<String> routedSegment = Optional.empty();

    @Option(
            names = "--node-selector",
            split = ",",
            paramLabel = "KEY=VALUE",
            description = "Send traffic only to Nodes with all these labels.")
    Map<String, String> nodeSelector = new TreeMap<>();

    @Option(
            names = "--node-drain",
            paramLabel = "TIME",
            description = "How long a removed Node or a Service's former pool keeps its connections. Default: 5m.")
    Duration drain = Duration.ofMinutes(5);

    @Option(
            names = "--proxy-health-port",
            paramLabel = "PORT",
            description =
                    "Check Nodes only by kube-proxy's /healthz on this port. Default: port 10256, or the kubelet if no Node passes.")
    Optional<Integer> proxyHealthPort = Optional.empty();

    @Option(
            names = "--probe-interval",
            paramLabel = "TIME",
            description = "Time between health checks of a Node. Default: 1s.")
    Duration probeInterval = Duration.ofSeconds(1);

    @Option(
            names = "--probe-timeout",
            paramLabel = "TIME",
            description = "Timeout of a health check. Default: the interval.")
    Optional<Duration> probeTimeout = Optional.empty();

    Settings settings() {
        return new Settings(
                clusterId,
                List.copyOf(addressPools),
                List.copyOf(manualPools),
                forwarding,
                routedSegment,
                proxyHealthPort,
                probeInterval,
                probeTimeout.orElse(probeInterval),
                drain);
    }

    KubeCodec codec() {
        return new KubeCodec(clusterId, loadBalancerClass, defaultClass, Map.copyOf(nodeSelector));
    }
}
