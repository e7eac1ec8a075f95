package io.quorumlb.kube.apiserver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceStatus;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.quorumlb.kube.model.KubeNode;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubeCodecTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();
    private static final KubeCodec CODEC = new KubeCodec("k", KubeCodec.STANDARD_CLASS, false, Map.of("edge", "a"));

    private final Service service = YAML.unmarshal("""
            metadata:
              namespace: shop
              name: web
              finalizers: [quorumlb.io/cleanup]
              annotations:
                quorumlb.io/share-key: front
                service.beta.kubernetes.io/load-balancer-source-ranges: "10.0.0.0/8, 192.0.2.0/24"
            spec:
              type: LoadBalancer
              loadBalancerClass: quorumlb.io/lb
              loadBalancerIP: 192.0.2.1
              ipFamilies: [IPv6, IPv4]
              ipFamilyPolicy: PreferDualStack
              externalTrafficPolicy: Local
              healthCheckNodePort: 31000
              sessionAffinity: ClientIP
              ports: [{port: 53, protocol: UDP}]
            status:
              loadBalancer: {ingress: [{hostname: lb.example.com}]}
              conditions:
              - {type: Foreign, status: "True", lastTransitionTime: "2020-01-01T00:00:00Z"}
              - {type: quorumlb.io/Programmed, status: "True", lastTransitionTime: "2021-01-01T00:00:00Z"}
              - {type: quorumlb.io/Serving, status: "True", lastTransitionTime: "2022-01-01T00:00:00Z"}
            """, Service.class);

    @Test
    void readsTheSpec() {
        assertEquals(
                new ServiceSpec(
                        List.of(new ServiceSpec.Port("UDP", 53, 0)),
                        List.of(IpFamily.IPV6, IpFamily.IPV4),
                        false,
                        31_000,
                        Duration.ofHours(3),
                        List.of("10.0.0.0/8", "192.0.2.0/24"),
                        List.of("192.0.2.1"),
                        "",
                        "front",
                        ""),
                CODEC.service(service).spec().orElseThrow());
    }

    @Test
    void currentFieldsOverrideDeprecatedOnes() {
        service.getSpec().setLoadBalancerSourceRanges(List.of(" 198.51.100.0/24 "));
        service.getMetadata().getAnnotations().put(ServiceSpec.ADDRESSES, "192.0.2.2, fd00::2");
        ServiceSpec spec = CODEC.service(service).spec().orElseThrow();
        assertEquals(List.of("198.51.100.0/24"), spec.sourceRanges());
        assertEquals(List.of("192.0.2.2", "fd00::2"), spec.addresses());
    }

    @Test
    void classAndTypeSelectTheController() {
        var other = new KubeCodec("dmz", "example.com/dmz", true, Map.of());
        assertTrue(CODEC.service(service).finalizer());
        assertFalse(other.service(service).finalizer());
        assertTrue(other.service(service).spec().isEmpty());
        service.getSpec().setLoadBalancerClass(null);
        assertTrue(CODEC.service(service).spec().isEmpty());
        assertTrue(other.service(service).spec().isPresent());
        service.getSpec().setType("NodePort");
        assertTrue(other.service(service).spec().isEmpty());
    }

    @Test
    void statusRoundTripsAndKeepsForeignConditionsAndTransitionTimes() {
        var status = new PublishedStatus(
                List.of(new PublishedStatus.Ingress(IpAddress.parse("fd00::1"), PublishedStatus.IpMode.PROXY)),
                List.of(new PublishedStatus.Port("UDP", 53, "")),
                List.of(
                        new PublishedStatus.Condition(PublishedStatus.PROGRAMMED, true, "A", "a"),
                        new PublishedStatus.Condition(PublishedStatus.SERVING, false, "B", "b")));
        service.setStatus(YAML.convertValue(
                StatusCodec.patch(service, status, Instant.parse("2026-01-01T00:00:00.5Z")), ServiceStatus.class));
        assertEquals(status, StatusCodec.read(service));
        assertEquals(
                "Proxy",
                service.getStatus().getLoadBalancer().getIngress().getFirst().getIpMode());
        assertEquals(
                List.of("2020-01-01T00:00:00Z", "2021-01-01T00:00:00Z", "2026-01-01T00:00:00Z"),
                service.getStatus().getConditions().stream()
                        .map(Condition::getLastTransitionTime)
                        .toList());
    }

    @Test
    void withdrawalLeavesAForeignHostNameAlone() {
        assertEquals(
                Set.of("conditions"),
                StatusCodec.patch(service, PublishedStatus.NONE, Instant.EPOCH).keySet());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | labels: {edge: a} | unschedulable: true
            false | labels: {edge: a, node.kubernetes.io/exclude-from-external-load-balancers: "false"} | ''
            true  | labels: {edge: a, node.kubernetes.io/exclude-from-external-load-balancers: ""} | ''
            true  | labels: {edge: b} | ''
            true  | labels: {edge: a}, deletionTimestamp: "2026-01-01T00:00:00Z" | ''
            true  | labels: {edge: a} | taints: [{key: ToBeDeletedByClusterAutoscaler}]
            """)
    void readsANode(boolean excluded, String metadata, String spec) {
        Node node = YAML.unmarshal("""
                metadata: {name: a, %s}
                spec: {%s}
                status:
                  addresses: [{type: ExternalIP, address: 192.0.2.1}, {type: InternalIP, address: bad}, {type: InternalIP, address: 10.0.0.1}]
                """.formatted(metadata, spec), Node.class);
        assertEquals(
                new KubeNode("a", List.of(IpAddress.parse("10.0.0.1"), IpAddress.parse("192.0.2.1")), excluded),
                CODEC.node(node));
    }
}
