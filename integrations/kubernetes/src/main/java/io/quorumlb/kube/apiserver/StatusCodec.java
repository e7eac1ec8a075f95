package io.quorumlb.kube.apiserver;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.LoadBalancerIngressBuilder;
import io.fabric8.kubernetes.api.model.LoadBalancerStatus;
import io.fabric8.kubernetes.api.model.PortStatus;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceStatus;
import io.quorumlb.kube.model.PublishedStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts a Service's status in both directions. */
final class StatusCodec {
    private StatusCodec() {}

    static PublishedStatus read(Service service) {
        List<LoadBalancerIngress> ingress = Optional.ofNullable(service.getStatus())
                .map(ServiceStatus::getLoadBalancer)
                .map(LoadBalancerStatus::getIngress)
                .orElse(List.of());
        return new PublishedStatus(
                ingress.stream()
                        .flatMap(entry -> KubeCodec.address(entry.getIp()).stream()
                                .map(address -> new PublishedStatus.Ingress(address, mode(entry))))
                        .toList(),
                ingress.stream()
                        .limit(1)
                        .flatMap(entry -> entry.getPorts().stream())
                        .map(port -> new PublishedStatus.Port(
                                port.getProtocol(), port.getPort(), KubeCodec.text(port.getError())))
                        .toList(),
                PublishedStatus.TYPES.stream()
                        .flatMap(type -> conditions(service).filter(condition -> type.equals(condition.getType())))
                        .map(condition -> new PublishedStatus.Condition(
                                condition.getType(),
                                "True".equals(condition.getStatus()),
                                KubeCodec.text(condition.getReason()),
                                KubeCodec.text(condition.getMessage())))
                        .toList());
    }

    /** Returns the status part of a JSON merge patch. It keeps other controllers' conditions. */
    static Map<String, Object> patch(Service service, PublishedStatus status, Instant now) {
        List<Condition> conditions = Stream.concat(
                        conditions(service).filter(condition -> !PublishedStatus.TYPES.contains(condition.getType())),
                        status.conditions().stream().map(condition -> condition(service, condition, now)))
                .toList();
        PublishedStatus current = read(service);
        if (current.ingress().equals(status.ingress()) && current.ports().equals(status.ports())) {
            return Map.of("conditions", conditions);
        }
        List<PortStatus> ports = status.ports().stream()
                .map(port -> new PortStatus(port.error().isEmpty() ? null : port.error(), port.port(), port.protocol()))
                .toList();
        List<LoadBalancerIngress> ingress = status.ingress().stream()
                .map(entry -> new LoadBalancerIngressBuilder()
                        .withIp(entry.address().toString())
                        .withIpMode(entry.mode() == PublishedStatus.IpMode.PROXY ? "Proxy" : "VIP")
                        .withPorts(ports)
                        .build())
                .toList();
        return Map.of("conditions", conditions, "loadBalancer", Map.of("ingress", ingress));
    }

    private static PublishedStatus.IpMode mode(LoadBalancerIngress entry) {
        return switch (KubeCodec.text(entry.getIpMode())) {
            case "" -> PublishedStatus.IpMode.UNSUPPORTED;
            case "Proxy" -> PublishedStatus.IpMode.PROXY;
            default -> PublishedStatus.IpMode.VIP;
        };
    }

    private static Condition condition(Service service, PublishedStatus.Condition condition, Instant now) {
        String status = condition.status() ? "True" : "False";
        String since = conditions(service)
                .filter(old -> condition.type().equals(old.getType()) && status.equals(old.getStatus()))
                .findFirst()
                .map(Condition::getLastTransitionTime)
                .orElseGet(() -> timestamp(now));
        return new ConditionBuilder()
                .withType(condition.type())
                .withStatus(status)
                .withReason(condition.reason())
                .withMessage(condition.message())
                .withLastTransitionTime(since)
                .build();
    }

    static String timestamp(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static Stream<Condition> conditions(Service service) {
        return Stream.ofNullable(service.getStatus()).flatMap(status -> status.getConditions().stream());
    }
}
