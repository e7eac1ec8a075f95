package io.quorumlb.kube.apiserver;

import io.fabric8.kubernetes.api.model.ClientIPConfig;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.SessionAffinityConfig;
import io.quorumlb.kube.model.KubeNode;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts Kubernetes objects to the controller's values. It accepts everything that the API server does.
 *
 * @param defaultClass Services without a class are served too
 * @param nodeSelector the labels that a Node needs to receive traffic
 */
public record KubeCodec(
        String clusterId, String loadBalancerClass, boolean defaultClass, Map<String, String> nodeSelector) {
    public static final String STANDARD_CLASS = "quorumlb.io/lb";

    private static final String SOURCE_RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges";
    private static final String EXCLUDE_LABEL = "node.kubernetes.io/exclude-from-external-load-balancers";
    private static final String AUTOSCALER_TAINT = "ToBeDeletedByClusterAutoscaler";
    private static final int AFFINITY_DEFAULT_SECONDS = 10_800;

    /** Controllers of different classes need different finalizers, or each would remove the other's. */
    String finalizer() {
        return "quorumlb.io/cleanup" + (loadBalancerClass.equals(STANDARD_CLASS) ? "" : "-" + clusterId);
    }

    /** Converts a Service of any type. */
    public KubeService service(Service service) {
        ObjectMeta meta = service.getMetadata();
        String requested = service.getSpec().getLoadBalancerClass();
        boolean ours = "LoadBalancer".equals(service.getSpec().getType())
                && (requested == null ? defaultClass : requested.equals(loadBalancerClass));
        return new KubeService(
                id(service),
                text(meta.getUid()),
                text(meta.getResourceVersion()),
                meta.getDeletionTimestamp() != null,
                meta.getFinalizers().contains(finalizer()),
                ours ? Optional.of(spec(service)) : Optional.empty(),
                StatusCodec.read(service));
    }

    static ServiceId id(Service service) {
        return new ServiceId(
                service.getMetadata().getNamespace(), service.getMetadata().getName());
    }

    private static ServiceSpec spec(Service service) {
        var spec = service.getSpec();
        Map<String, String> annotations = service.getMetadata().getAnnotations();
        int affinity = Optional.ofNullable(spec.getSessionAffinityConfig())
                .map(SessionAffinityConfig::getClientIP)
                .map(ClientIPConfig::getTimeoutSeconds)
                .orElse(AFFINITY_DEFAULT_SECONDS);
        return new ServiceSpec(
                spec.getPorts().stream()
                        .map(port -> new ServiceSpec.Port(
                                Objects.requireNonNullElse(port.getProtocol(), "TCP"),
                                port.getPort(),
                                number(port.getNodePort())))
                        .toList(),
                spec.getIpFamilies().stream()
                        .map(family -> family.equals("IPv6") ? IpFamily.IPV6 : IpFamily.IPV4)
                        .toList(),
                !"PreferDualStack".equals(spec.getIpFamilyPolicy()),
                "Local".equals(spec.getExternalTrafficPolicy()) ? number(spec.getHealthCheckNodePort()) : 0,
                Duration.ofSeconds("ClientIP".equals(spec.getSessionAffinity()) ? affinity : 0),
                spec.getLoadBalancerSourceRanges().isEmpty()
                        ? split(annotations.get(SOURCE_RANGES))
                        : spec.getLoadBalancerSourceRanges().stream()
                                .map(String::strip)
                                .toList(),
                split(annotations.getOrDefault(ServiceSpec.ADDRESSES, spec.getLoadBalancerIP())),
                text(annotations.get(ServiceSpec.ADDRESS_POOL)),
                text(annotations.get(ServiceSpec.SHARE_KEY)),
                text(annotations.get(ServiceSpec.FORWARDING)));
    }

    /** Readiness and cordons do not exclude a Node, as in Kubernetes' own service controller: health checks decide. */
    KubeNode node(Node node) {
        ObjectMeta meta = node.getMetadata();
        boolean excluded = meta.getDeletionTimestamp() != null
                || !meta.getLabels().getOrDefault(EXCLUDE_LABEL, "false").equalsIgnoreCase("false")
                || !meta.getLabels().entrySet().containsAll(nodeSelector.entrySet())
                || (node.getSpec() != null
                        && node.getSpec().getTaints().stream()
                                .anyMatch(taint -> AUTOSCALER_TAINT.equals(taint.getKey())));
        List<NodeAddress> all = Optional.ofNullable(node.getStatus())
                .map(NodeStatus::getAddresses)
                .orElse(List.of());
        List<IpAddress> addresses = Stream.of("InternalIP", "ExternalIP")
                .flatMap(type -> all.stream().filter(address -> type.equals(address.getType())))
                .flatMap(address -> address(address.getAddress()).stream())
                .toList();
        return new KubeNode(meta.getName(), addresses, excluded);
    }

    static Optional<IpAddress> address(@Nullable String text) {
        try {
            return Optional.ofNullable(text).map(IpAddress::parse);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    static String text(@Nullable String text) {
        return text == null ? "" : text;
    }

    private static int number(@Nullable Integer number) {
        return number == null ? 0 : number;
    }

    private static List<String> split(@Nullable String list) {
        return text(list).isBlank()
                ? List.of()
                : Arrays.stream(text(list).split(",", -1)).map(String::strip).toList();
    }
}
