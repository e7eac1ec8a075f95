package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.ExactServices;
import io.quorumlb.consensus.manifest.ManifestPlan;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretSteps;
import io.quorumlb.node.api.config.ManifestCodec;
import io.quorumlb.node.api.config.ManifestPlanner;
import io.quorumlb.node.api.config.ServiceCompletion;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.MonitorSecrets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Minimal exports, checked against a node's own planning of Apply. */
class MinimalManifestTest {
    private static final ClusterState EMPTY = upgraded(ClusterState.empty());

    private static ClusterState upgraded(ClusterState cluster) {
        return StateMachine.apply(cluster, new Command.SetFeatureLevel(FeatureLevel.known()))
                .state();
    }

    private static ManifestPlan plan(ClusterState cluster, ApplyRequest.Builder request) {
        var self = new NodeId("n1");
        var settings = new NodeSettings(
                "test",
                self,
                new TreeSet<>(List.of(self)),
                1,
                new Attachment("x-up", "up"),
                new TreeMap<>(Map.of(
                        IpFamily.IPV4, IpAddress.parse("10.10.0.1"), IpFamily.IPV6, IpAddress.parse("fd00:10::1"))),
                new TreeMap<>());
        var now = new MonotonicTime(0);
        var step = new StepContext(NodeState.initial(settings, now), now);
        step.setLog(step.log().with(1, cluster));
        return ManifestPlanner.plan(ServiceCompletion.complete(request.build(), step.state()), step.state())
                .plan();
    }

    private static ClusterState apply(ClusterState cluster, Site site) {
        ManifestPlan plan = plan(cluster, ApplyRequest.newBuilder().setSite(site));
        if (!(plan instanceof ManifestPlan.Changes changes)) {
            throw new IllegalArgumentException(plan.toString());
        }
        var result = StateMachine.apply(cluster, changes.batch());
        if (result.outcome() instanceof Outcome.Rejected rejection) {
            throw new IllegalArgumentException(rejection.toString());
        }
        return result.state();
    }

    private static Site export(ClusterState cluster) {
        return ManifestCodec.export(cluster, ExportRequest.getDefaultInstance()).getSite();
    }

    private static String minimal(Site export) {
        return new MinimalManifest(export, export.getSegmentsList()).text();
    }

    /** Fails as well if a node exports a new default that {@link ObjectDefaults} lacks. */
    @Test
    void minimalManifestIsExportedAsItWasWritten() {
        String text = """
                segments:
                - name: lan
                  prefix: 192.0.2.0/24
                  gateways: [n1=192.0.2.251, n1=2001:db8::251]
                  prefix6: 2001:db8::/64
                  router: 192.0.2.1
                services:
                - name: cache
                  vip: '[2001:db8::50]:6379'
                  members: [2001:db8::21, 'b=[2001:db8::22]:6380']
                  monitor: {steps: ['expect +OK']}
                - name: dns
                  vip: 192.0.2.53:53
                  protocol: tcp,udp
                  members: [192.0.2.21, {address: 198.51.100.1, weight: 50}]
                  monitor: {interval: 100ms, dnsName: a.test}
                  labels: {team: a}
                - name: found
                  vip: 203.0.113.1:8000-8100
                  monitor: https
                  dns: {name: a.test, port: 80}
                  forwarding: nat
                  onFailure: reset
                - name: web
                  vip: 192.0.2.50:80
                  members: [192.0.2.21:8080, 192.0.2.21:8081]
                  monitor: {path: /health}
                pools:
                - {name: plain}
                - {name: rpc, monitor: grpc, follow: dns, port: 9000, forwarding: source-nat}
                members:
                - {name: a, pool: plain, address: 192.0.2.30:80}
                listeners:
                - {name: web-tls, vip: 192.0.2.50:443, pool: web, memberPort: 8443}
                loadBalancers:
                - {name: edge, vip: 203.0.113.2}
                """;
        assertEquals(text, minimal(export(apply(EMPTY, ManifestReader.read("f", text)))));
    }

    @Test
    void portTargetsAndUncheckedPortsAreExportedAsWritten() {
        String text = """
                segments:
                - {name: lan, prefix: 192.0.2.0/24, gateways: [n1=192.0.2.251]}
                services:
                - name: web
                  vip: '192.0.2.50:80:8080,443:8443,993'
                  members: [192.0.2.21]
                """;
        Site.Builder site = ManifestReader.read("f", text).toBuilder();
        String exported = minimal(export(apply(EMPTY, site.build())));
        assertEquals(text.substring(text.indexOf("services:")), exported.substring(exported.indexOf("services:")));
        site.getPoolsBuilder(0).getServiceBuilder().addAllListeners(List.of("web", "web.443", "web.993"));
        assertTrue(minimal(export(apply(EMPTY, site.build()))).contains("  checkPorts: false\n"));
    }

    /** EveryFieldDrawnTest ensures that the random configurations use every field. */
    @Test
    @Tag("slow")
    void randomConfigurationIsUnchangedByItsExportAndCanBeRebuiltFromIt() {
        int services = 0;
        int members = 0;
        int secrets = 0;
        for (long seed = 0; seed < Long.getLong("seeds", 50); seed++) {
            ClusterState cluster = withServices(upgraded(RandomCommands.state(seed, 200)), new Random(seed));
            // A node completes a service's names and record, which this test bypasses.
            Site.Builder unrecorded = export(cluster).toBuilder();
            unrecorded.getPoolsBuilderList().forEach(pool -> pool.clearService());
            Site export = unrecorded.build();
            String text = minimal(export);
            String context = "seed %d:%n%s".formatted(seed, text);
            Site read = ManifestReader.read(context, text);

            assertEquals(
                    new ManifestPlan.Changes(List.of(), ExactServices.NONE),
                    plan(cluster, ApplyRequest.newBuilder().setSite(read).setPrune(true)),
                    context);
            assertEquals(
                    withoutStates(export), withoutStates(export(apply(EMPTY, withSecrets(read, export)))), context);
            assertEquals(withoutStates(read), read, context);
            List<String> masks = read.getPoolsList().stream()
                    .flatMap(pool -> secrets(pool.getMonitor()))
                    .toList();
            masks.forEach(mask -> assertTrue(mask.endsWith("<hidden>"), context));

            secrets += masks.size();
            services += text.split("\n  vip: ", -1).length - 1;
            members += read.getMembersCount();
        }
        assertTrue(
                services > 25 && members > 25 && secrets > 0,
                services + " services, " + members + " members, " + secrets + " secrets");
    }

    private static Stream<String> secrets(HealthMonitor monitor) {
        return Stream.concat(
                monitor.getStepsList().stream().filter(SecretSteps::isSecret),
                monitor.getHeadersMap().keySet().stream()
                        .filter(SecretHeaders::isSecret)
                        .map(monitor::getHeadersOrThrow));
    }

    /** Random listeners are not named like their pools, and random pools have few members. */
    private static ClusterState withServices(ClusterState random, Random choices) {
        ClusterState cluster = random;
        Site export = export(random);
        for (Pool pool : export.getPoolsList()) {
            List<Site.Builder> additions = new ArrayList<>();
            Listener.Builder listener = export.getListenersCount() == 0
                    ? Listener.newBuilder().setPort(8080)
                    : export.getListeners(choices.nextInt(export.getListenersCount())).toBuilder();
            boolean ipv6 = choices.nextInt(4) == 0;
            listener.setName(pool.getName())
                    .setPool(pool.getName())
                    .setVip((ipv6 ? "2001:db8:1::" : "203.0.113.") + choices.nextInt(10, 99))
                    .clearLoadBalancer()
                    .clearLabels()
                    .putAllLabels(pool.getLabelsMap());
            additions.add(Site.newBuilder().addListeners(listener));
            if (choices.nextBoolean()) {
                // Both or neither: a lone NAME-udp keeps its name only by the node's completion, which is bypassed.
                additions.add(Site.newBuilder()
                        .addListeners(listener)
                        .addListeners(listener.setName(pool.getName() + "-udp").setProtocol(Protocol.PROTOCOL_UDP)));
            }
            for (int i = 0; i < 8; i++) {
                String host = "10.20.%d.%d".formatted(choices.nextInt(5), choices.nextInt(10, 14));
                additions.add(Site.newBuilder()
                        .addMembers(Member.newBuilder()
                                .setName(choices.nextBoolean() ? host : "added" + i)
                                .setPool(pool.getName())
                                .setAddress(host + (choices.nextBoolean() ? ":80" : ":8080"))
                                .setAdminValue(choices.nextInt(AdminState.ADMIN_STATE_RETIRED_VALUE))
                                .putAllLabels(pool.getLabelsMap())));
            }
            for (Site.Builder addition : additions) {
                try {
                    cluster = apply(cluster, addition.build());
                } catch (IllegalArgumentException | StatusRuntimeException _) {
                    // About half of the additions do not fit.
                }
            }
        }
        return cluster;
    }

    private static Site withSecrets(Site site, Site export) {
        Site.Builder result = site.toBuilder();
        for (Pool.Builder pool : result.getPoolsBuilderList()) {
            HealthMonitor stored = export.getPoolsList().stream()
                    .filter(other -> other.getName().equals(pool.getName()))
                    .findFirst()
                    .orElseThrow()
                    .getMonitor();
            pool.setMonitor(MonitorSecrets.resolved(pool.getMonitor(), stored));
        }
        return result.build();
    }

    private static Site withoutStates(Site site) {
        Site.Builder result = site.toBuilder().clearRevision();
        result.getMembersBuilderList().forEach(Member.Builder::clearAdmin);
        result.getLoadBalancersBuilderList().forEach(LoadBalancer.Builder::clearState);
        return result.build();
    }

    /** Covers a new field before anybody draws it. */
    @Test
    void everyKeyOfAServiceSurvivesInTheShortForm() {
        Site base = ManifestReader.read("f", "services: [{name: s, vip: 192.0.2.50:80, members: [a=192.0.2.21]}]");
        List<String> structural = List.of("name", "vip", "address", "all_ports", "admin", "labels");
        Stream.of(ServiceKeys.LISTENER, ServiceKeys.POOL, ServiceKeys.MEMBER)
                .flatMap(List::stream)
                .map(ManifestKey::field)
                .filter(field -> !structural.contains(field.getName()))
                .forEach(field -> {
                    Site.Builder site = base.toBuilder();
                    Stream.<Message.Builder>of(
                                    site.getListenersBuilder(0), site.getPoolsBuilder(0), site.getMembersBuilder(0))
                            .filter(object -> object.getDescriptorForType().equals(field.getContainingType()))
                            .forEach(object -> fill(object, field));
                    var manifest = new MinimalManifest(site.build(), List.of());
                    assertTrue(manifest.text().startsWith("services:"), manifest::text);
                    assertEquals(
                            ObjectDefaults.remove(manifest.objects()),
                            ObjectDefaults.remove(ManifestReader.read("f", manifest.text())),
                            field.getFullName());
                });
    }

    private static Message.Builder fill(Message.Builder message, FieldDescriptor field) {
        Object value = switch (field.getJavaType()) {
            case MESSAGE -> {
                Message.Builder part = message.newBuilderForField(field);
                field.getMessageType().getFields().forEach(inner -> fill(part, inner));
                yield part.build();
            }
            case ENUM ->
                field.getEnumType().getValues().stream()
                        .max(Comparator.comparingInt(constant -> constant.getNumber()))
                        .orElseThrow();
            case INT -> 1500;
            case LONG -> 1L << 40;
            case BOOLEAN -> true;
            case STRING -> field.getName();
            case BYTE_STRING -> ByteString.copyFrom(new byte[] {0, -1});
            case FLOAT, DOUBLE -> throw new AssertionError(field.getFullName());
        };
        return field.isRepeated() ? message.addRepeatedField(field, value) : message.setField(field, value);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no",
                "010",
                "0o7",
                "1e3",
                "12:30",
                "a: b",
                "a,b",
                "a #b",
                "it's",
                "fd00::",
                "-",
                "<<",
                "~",
                " a",
                "",
                "tcp,udp",
                "a\n b\n",
                "\u201Cq\u201D",
                "\u00e9\u001b\u0085\u2028\uD83D\uDE00",
                "line\n",
                "\nline",
                "line\n\n",
                "[::1]:80"
            })
    void anyTextStaysTextForEveryParser(String value) {
        for (String text : List.of(value, value.repeat(40))) {
            Site site = Site.newBuilder()
                    .addPools(Pool.newBuilder()
                            .setName(text)
                            .setOnFailure(OnFailure.ON_FAILURE_RESET)
                            .putLabels(value, text)
                            .setMonitor(HealthMonitor.newBuilder()
                                    .setExpectBody(text)
                                    .setRise(7)))
                    .build();
            String yaml = minimal(site);
            assertEquals(site, ManifestReader.read("f", yaml));
            Object version12 = new Load(LoadSettings.builder().build()).loadFromString(yaml);
            assertEquals(version12, new org.yaml.snakeyaml.Yaml().load(yaml));
        }
    }
}
