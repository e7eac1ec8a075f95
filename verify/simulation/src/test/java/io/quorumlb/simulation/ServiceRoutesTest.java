package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.SYN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.state.ClusterChange;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.ServicePorts;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.proto.v1.GetPoolSlotsRequest;
import io.quorumlb.proto.v1.GetPoolSlotsResponse;
import io.quorumlb.proto.v1.GetServiceRequest;
import io.quorumlb.proto.v1.GetServiceResponse;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberShare;
import io.quorumlb.proto.v1.ServiceConfig;
import io.quorumlb.proto.v1.UpdateServiceRequest;
import io.quorumlb.proto.v1.UpdateServiceResponse;
import io.quorumlb.simulation.ClientConnection.Fate;
import io.quorumlb.simulation.ClientConnection.Socket;
import io.quorumlb.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Edits a service under traffic by every route, with the real lbctl and API: a file, flags, whole and masked updates, and
 * the listener, member and pool commands. Only port 80 speaks HTTP.
 */
@Tag("slow")
@Tag("simulation")
class ServiceRoutesTest {
    private static final String NAME = "shop";
    private static final int EDITS = 6;
    private static final List<Integer> PORTS = List.of(25, 80, 443, 993);
    /** Contains some of the clients. */
    private static final String DENIED = "10.50.0.0/26";

    private final ScriptedCluster cluster = ScriptedCluster.withSourceNat();
    private final World world = cluster.world;
    private final IpAddress vip = world.topology.vip(1);
    private final ApiBridge api = new ApiBridge(cluster);
    private final List<String> history = new ArrayList<>();
    private final List<ClientConnection> connections = new ArrayList<>();
    private final Set<List<Integer>> closedPorts = new HashSet<>();
    private final SortedSet<Integer> probed = new TreeSet<>();

    /** The service as its operator thinks of it: the target of each port, the hosts, and the port of the HTTP check. */
    private final SortedMap<Integer, Integer> targets = new TreeMap<>(Map.of(80, 80));

    private final SortedSet<Integer> hosts = new TreeSet<>(List.of(1, 2, 3));
    private boolean http;

    private int httpTarget = 80;
    private boolean leastConnections;
    private boolean denies;
    private int opened;

    /** The members' ports according to the watch events so far. */
    private final ChangeJournal journal = new ChangeJournal();

    private final SortedMap<String, Integer> watched = new TreeMap<>();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path directory;

    ServiceRoutesTest() throws IOException {
        world.hosts.close((_, host, port) -> {
            probed.add(port);
            return closedPorts.contains(List.of(host, port));
        });
    }

    @AfterEach
    void close() {
        api.close();
    }

    @SeededTest(30)
    void everyRouteKeepsTargetsChecksExportsAndWarningsTrue(long seed) throws IOException, InterruptedException {
        var dice = new SeededRandom(seed);
        http = dice.percent(60);
        httpTarget = dice.pick(List.of(80, 10_080));
        targets.put(80, httpTarget);
        if (dice.percent(50)) {
            targets.put(443, dice.pick(List.of(443, 10_443)));
        }
        applyFile();
        cluster.run(4);
        for (int edit = 0; edit < EDITS; edit++) {
            requireTargets();
            String warnings = edit(dice);
            cluster.run(5);
            assertEquals(
                    loseConnections(),
                    warnings.matches("(?s).*ends (the|its) .*connections.*"),
                    () -> warnings + history);
            if (denies) {
                succeed("service set shop --no-deny-list");
                denies = false;
                cluster.run(1);
            }
            requireChecks();
            requireShownPort();
            requireSameAsNew();
            requireSecondVip(dice.pick(List.copyOf(targets.keySet())));
            requireExport(
                    dice.pick(List.of("export", "export --minimal", "export --minimal -l team=a", "export -l team=a")));
        }
        requireTargets();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void addedPortOfAnUpdateIsNotTranslated(boolean masked) throws IOException {
        applyFile();
        targets.put(443, 443);
        update(masked, "vip");
        cluster.run(5);
        requireTargets();
    }

    @Test
    void httpCheckMovesToTheLowestPortAndSaysSo() throws IOException {
        http = true;
        httpTarget = 10_080;
        targets.putAll(Map.of(80, 10_080, 443, 10_443));
        applyFile();
        targets.remove(80);

        httpTarget = 10_443;

        assertTrue(applyFile().contains("moves from port 10080 to port 10443"));
        cluster.run(5);
        requireChecks();
        requireExport("export --minimal");
    }

    @Test
    void httpCheckThatWouldRunOnTheMailPortIsRejectedWithItsRemedy() throws IOException {
        ApiBridge.Output output = api.lbctl("apply -f "
                + write("services: [{name: shop, vip: '%s:25,80:8080', members: [%s], monitor: {path: /}}]"
                        .formatted(vip, address(1))));

        assertEquals(64, output.status());
        assertTrue(output.err().contains("monitor.port") && output.err().contains("such as 8080"), output::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "service set shop --monitor http",
                "pool set shop --monitor http",
                "monitor set shop --monitor http"
            })
    void commandThatWouldPutAnHttpCheckOnTheMailPortIsRejected(String command) throws IOException {
        targets.put(25, 25);
        applyFile();

        ApiBridge.Output output = api.lbctl(command);

        assertEquals(1, output.status(), output::toString);
        assertTrue(output.err().contains("such as 80 with --probe-port"), output::toString);
        succeed(command + " --probe-port 80");
    }

    @Test
    void httpCheckStaysOnThePortOfADeletedListenerWhichNoMemberShows() throws IOException, InterruptedException {
        http = true;
        httpTarget = 10_080;
        targets.putAll(Map.of(80, 10_080, 443, 10_443));
        applyFile();
        cluster.run(4);

        succeed("listener delete shop");
        targets.remove(80);
        cluster.run(5);

        requireChecks();
        requireShownPort();
        requireSameAsNew();
        hosts.add(4);
        applyFile();
        String created = api.lbctl("diff --revision " + (cluster.latest().revision() - 1))
                .out();
        assertTrue(created.contains(address(4) + ":10443"), created);
    }

    @ParameterizedTest
    @CsvSource({"--balance least-connections, --balance hash", "--no-check-ports, --check-ports"})
    void portsAreCheckedSeparatelyAgainWithoutLosingAClient(String together, String separately) throws IOException {
        applyFile();
        succeed("service set shop " + together);
        targets.put(443, 443);
        succeed("service set shop --vip " + vipText(_ -> true));
        cluster.run(5);

        succeed("service set shop " + separately);
        long revision = get().getServiceRevision();
        for (int second = 0; second < 3; second++) {
            requireTargets();
        }
        assertFalse(loseConnections());
        assertEquals(revision, get().getServiceRevision());
        requireSameAsNew();

        closedPorts.addAll(List.of(List.of(1, 80), List.of(2, 443)));
        cluster.run(8);
        assertEquals(Set.of(2, 3), reached(80));
        assertEquals(Set.of(1, 3), reached(443));
    }

    @Test
    void overrideOfASwitchToNewServersWaitsUntilOneIsHealthy() throws IOException {
        applyFile();
        cluster.run(4);
        closedPorts.add(List.of(4, 80));
        String members = hosts.stream()
                .map(host -> "{name: h%d, address: '%s', weight: 0}, ".formatted(host, address(host)))
                .collect(Collectors.joining());
        Path green =
                write(file().replaceFirst("members: \\[[^]]*]", "members: [%sh4=%s]".formatted(members, address(4))));

        succeed("apply --override-guard --wait committed -f " + green);
        assertEquals(hosts, reached(80));
        cluster.run(5);
        assertEquals(hosts, reached(80));
        ApiBridge.Output held = api.lbctl("apply --override-guard -f " + green);
        assertTrue(held.status() == 1 && held.err().contains("they are down"), held::toString);

        closedPorts.clear();
        cluster.run(5);
        assertEquals(Set.of(4), reached(80));
    }

    @Test
    void deletedServerIsListedOnceAndMustStayOnIfItIsAMemberAgain() throws IOException {
        targets.put(443, 443);
        applyFile();
        cluster.run(4);
        requireTargets();

        succeed("member delete shop/h3");
        cluster.run(2);
        String deleted = succeed("member list shop").out();
        assertTrue(deleted.contains("switch it off after") && !deleted.contains("shop.443"), deleted);

        applyFile();
        cluster.run(4);
        String again = succeed("member list shop").out();
        assertTrue(again.contains("member again") && !again.contains("switch it off after"), again);
    }

    @Test
    void addedLowerPortHasItsOwnHealth() throws IOException {
        targets.clear();
        targets.put(443, 443);
        applyFile();
        targets.put(80, 80);
        applyFile();
        closedPorts.addAll(List.of(List.of(1, 80), List.of(2, 443)));
        cluster.run(8);

        assertEquals(Set.of(2, 3), reached(80));
        assertEquals(Set.of(1, 3), reached(443));
    }

    @Test
    void separateListenerOfAServiceWithSeveralTargetsKeepsItsPort() throws IOException {
        targets.put(993, 10_993);
        applyFile();
        succeed("listener create other %s:443 --pool shop".formatted(vip));
        cluster.run(5);
        targets.put(443, 443);
        requireTargets();
    }

    @Test
    void memberPortDoesNotReplaceSeveralTargets() throws IOException {
        targets.putAll(Map.of(80, 10_080, 443, 10_443));
        applyFile();

        ApiBridge.Output output = api.lbctl("service set shop --member-port 9090");
        assertEquals(1, output.status());
        assertTrue(output.err().contains("--vip " + vipText(_ -> true)), output::toString);

        succeed("apply --wait committed -f "
                + write("listeners: [{name: shop.443, pool: shop, vip: '%s:443'}]".formatted(vip)));
        targets.put(443, 443);
        cluster.run(5);
        requireTargets();
    }

    @Test
    void separateListenerWithTheNameOfAPortSurvivesAMinimalExport() throws IOException {
        applyFile();
        succeed("listener create shop.443 %s:443 --member-port 443 --pool shop".formatted(vip));

        succeed("diff --exact -f " + write(succeed("export --minimal").out()));
    }

    @Test
    void portThatIsClosedEverywhereLeavesTheOthersOfASharedPool() throws IOException {
        leastConnections = true;
        targets.put(443, 443);
        hosts.forEach(host -> closedPorts.add(List.of(host, 443)));
        applyFile();
        cluster.run(5);

        assertEquals(hosts, reached(80));
        String shown = api.lbctl("service show shop").out();
        assertTrue(shown.contains("port 80: serving, 3 of 3") && shown.contains("port 443: down"), shown);

        closedPorts.removeAll(List.of(List.of(1, 443), List.of(2, 443)));
        cluster.run(8);
        assertFalse(reached(443).contains(3));
        assertTrue(api.lbctl("service show shop").out().contains("port 443: degraded, 2 of 3"));
    }

    @Test
    void guardOfAWrongCheckDoesNotKeepAStoppedServer() throws IOException {
        applyFile();
        cluster.run(4);
        hosts.forEach(host -> closedPorts.add(List.of(host, 81)));
        succeed("service set shop --probe-port 81");
        cluster.run(8);
        assertEquals(hosts, reached(80));

        closedPorts.add(List.of(3, 80));
        cluster.run(5);
        assertEquals(Set.of(1, 2), reached(80));
    }

    @Test
    void clusterEndsTheTrialOfACheckWithoutANewServiceRevision() throws IOException {
        applyFile();
        cluster.run(4);
        succeed("service set shop --monitor http --path /ready");
        long revision = get().getServiceRevision();
        assertTrue(pool(NAME).monitorUntried());
        cluster.run(10);

        assertFalse(pool(NAME).monitorUntried());
        assertEquals(revision, get().getServiceRevision());
    }

    @Test
    void listsShowAServerOnceAndAMemberWithAnotherPortIsReported() throws IOException {
        targets.putAll(Map.of(80, 10_080, 443, 10_443));
        applyFile();
        closedPorts.add(List.of(1, 10_443));
        cluster.run(8);

        String members = succeed("member list -l team=a -o wide").out();
        assertEquals(
                3,
                members.lines()
                        .filter(line -> line.contains(" shop ") || line.startsWith("shop "))
                        .count(),
                members);
        assertTrue(members.contains("443→10443 down; 80→10080 serving"), members);
        assertFalse((members + succeed("pool list").out()).contains("shop.443"));
        assertTrue(succeed("pool show shop.443").out().contains("shop.443"));
        String warnings =
                succeed("member create shop/e %s:9000".formatted(address(5))).err();
        assertTrue(
                warnings.contains("its port 9000 only selects its health check")
                        && warnings.contains("checked together"),
                warnings);
    }

    @Test
    void holdOfADryRunOnlyEndsConnections() throws IOException {
        applyFile();
        cluster.run(4);

        ApiBridge.Output planned = succeed("member hold shop/h1 --down --for 1h --dry-run");
        assertTrue(planned.err().contains("ends the connections"), planned::toString);
        assertFalse(planned.out().contains("connections are kept"), planned::toString);
    }

    /** Makes one edit, and returns its warnings. */
    private String edit(SeededRandom dice) throws IOException {
        int port = dice.pick(PORTS);
        int absent = IntStream.rangeClosed(1, 8)
                .filter(host -> !hosts.contains(host))
                .max()
                .orElse(0);
        switch (dice.below(11)) {
            case 0 -> {
                if (targets.size() > 1 && targets.remove(port) != null) {
                    return succeed("listener delete " + listener(port)).err();
                }
            }
            case 1 -> {
                if (targets.size() == 1) {
                    int target = 20_000 + targets.firstKey();
                    httpTarget = httpTarget == targets.firstEntry().getValue() ? target : httpTarget;
                    targets.put(targets.firstKey(), target);
                    return succeed("service set shop --member-port "
                                    + targets.firstEntry().getValue())
                            .err();
                }
            }
            case 2 -> {
                if (absent != 0 && hosts.add(absent)) {
                    return succeed("member create shop/h%d %s --label team=a".formatted(absent, address(absent)))
                            .err();
                }
            }
            case 3 -> {
                if (absent != 0 && hosts.add(absent)) {
                    return update(dice.percent(70), "members");
                }
            }
            case 4 -> {
                leastConnections = !leastConnections;
                return succeed("pool set shop --balance " + (leastConnections ? "least-connections" : "hash"))
                        .err();
            }
            case 5 -> {
                denies = true;
                succeed("apply -f "
                        + write("prefixLists: [{name: bad, prefixes: ['%s'], labels: {team: a}}]".formatted(DENIED))
                        + " --wait committed");
                return succeed("listener set %s --deny-list bad".formatted(listener(targets.firstKey())))
                        .err();
            }
            case 10 -> {
                String warnings = succeed("service set shop --no-check-ports").err();
                cluster.run(3);
                return warnings + succeed("service set shop --check-ports").err();
            }
            default -> {}
        }
        if (targets.size() > 1 && targets.containsKey(port) && dice.percent(60)) {
            targets.remove(port);
        } else {
            targets.put(port, dice.percent(50) ? port : 10_000 * (1 + dice.below(2)) + port);
        }
        httpTarget = targets.size() > 1 && targets.firstKey() == 25
                ? targets.tailMap(80).firstEntry().getValue()
                : dice.percent(80) ? targets.firstEntry().getValue() : 9_000;
        return switch (dice.below(4)) {
            case 0 -> update(dice.percent(60), "vip");
            case 1 ->
                succeed("service set shop --vip %s%s"
                                .formatted(vipText(_ -> true), http ? " --probe-port " + httpTarget : ""))
                        .err();
            default -> applyFile();
        };
    }

    private String vipText(IntPredicate namesTarget) {
        return targets.entrySet().stream()
                .map(port -> port.getKey()
                        + (port.getKey().equals(port.getValue()) && !namesTarget.test(port.getKey())
                                ? ""
                                : ":" + port.getValue()))
                .collect(Collectors.joining(",", vip + ":", ""));
    }

    /** Returns the port that a declaration must name for the check; 0 if that is the lowest port's target. */
    private int namedCheck() {
        boolean implied =
                httpTarget == targets.firstEntry().getValue() && (targets.size() == 1 || targets.firstKey() != 25);
        return !http || implied ? 0 : httpTarget;
    }

    private String file() {
        String members = hosts.stream()
                .map(host -> "h%d=%s".formatted(host, address(host)))
                .collect(Collectors.joining(", "));
        return "services: [{name: shop, vip: '%s', members: [%s], slots: 256, labels: {team: a}, balance: %s%s}]"
                .formatted(
                        vipText(_ -> false),
                        members,
                        leastConnections ? "least_connections" : "hash",
                        http
                                ? ", monitor: {path: /health, port: %d}"
                                        .formatted(namedCheck())
                                        .replace(", port: 0", "")
                                : "");
    }

    private String applyFile() throws IOException {
        Path file = write(file());
        String warnings = succeed("apply --exact --wait committed -f " + file).err();
        succeed("diff --exact -f " + file);
        return warnings;
    }

    /** Changes one field with a mask, or in the definition that GetService returns. */
    private String update(boolean masked, String field) {
        GetServiceResponse read = get();
        ServiceConfig.Builder config =
                masked ? ServiceConfig.newBuilder().setName(NAME) : read.getService().toBuilder();
        String written = read.getService().getMembers(0).getAddress();
        String port = written.contains(":") ? written.substring(written.indexOf(':')) : "";
        if (field.equals("vip")) {
            // A port without a target would get the one that the definition shows behind the members.
            boolean shared = !port.isEmpty() && read.getService().getImpliedMemberPort() == 0;
            config.setVip(vipText(_ -> shared));
            if (!masked && !port.isEmpty() && (shared || targets.size() == 1)) {
                config.getMembersBuilderList()
                        .forEach(member -> member.setAddress(member.getAddress().replace(port, "")));
            }
            config.getPoolBuilder().getMonitorBuilder().setPort(namedCheck());
        } else {
            config.clearMembers();
            hosts.forEach(host -> config.addMembers(Member.newBuilder()
                    .setName("h" + host)
                    .setAddress(
                            address(host) + (masked && read.getService().getImpliedMemberPort() != 0 ? "" : port))));
        }
        var request = UpdateServiceRequest.newBuilder()
                .setService(config)
                .setExpectedServiceRevision(read.getServiceRevision());
        if (masked) {
            request.getUpdateMaskBuilder()
                    .addAllPaths(field.equals("vip") ? List.of(field, "pool.monitor.port") : List.of(field));
        }
        history.add("%s %s %s"
                .formatted(
                        masked ? "masked" : "whole",
                        config.getVip(),
                        config.getMembersList().stream().map(Member::getAddress).toList()));
        return String.join("\n", ((UpdateServiceResponse) api.call(request.build())).getWarningsList());
    }

    private GetServiceResponse get() {
        return (GetServiceResponse)
                api.call(GetServiceRequest.newBuilder().setName(NAME).build());
    }

    private ApiBridge.Output succeed(String command) {
        history.add(command);
        ApiBridge.Output output = api.lbctl(command);
        assertEquals(0, output.status(), () -> output + " after " + history);
        return output;
    }

    private Path write(String text) throws IOException {
        history.add(text.length() < 300 ? text : "...");
        return Files.writeString(directory.resolve("file.yaml"), text);
    }

    private IpAddress address(int host) {
        return world.topology.key(host).address();
    }

    private Model model() {
        return cluster.latest().model();
    }

    private Pool pool(String name) {
        return model().pool(name).orElseThrow();
    }

    private String listener(int port) {
        return model().services().select(NAME).stream()
                .filter(one -> one.traffic().ports().first() == port)
                .findFirst()
                .orElseThrow()
                .name();
    }

    private void requireTargets() {
        targets.keySet()
                .forEach(port -> assertFalse(reached(port).isEmpty(), () -> port + " is down after " + history));
    }

    /** Opens connections to a port, checks their target, and returns their hosts. */
    private Set<Integer> reached(int port) {
        Set<Integer> reached = new TreeSet<>();
        for (int count = 0; count < 16; count++) {
            var connection = new ClientConnection(
                    world,
                    new ClientConnection.Tuple(
                            Protocol.TCP, new Ipv4Address(0x0a32_0001 + count * 37), 10_000 + 7 * opened++, vip),
                    port);
            if (connection.request(cluster.leader(), SYN) instanceof Fate.Delivered) {
                Socket socket = connection.socket().orElseThrow();
                assertEquals(targets.get(port), socket.localPort(), () -> port + " after " + history);
                assertEquals(new Fate.Delivered(), connection.reply(SYN | ACK));
                assertEquals(new Fate.Delivered(), connection.request(cluster.leader(), ACK));
                connections.add(connection);
                reached.add(socket.host());
            }
        }
        cluster.run(1);
        return reached;
    }

    private boolean loseConnections() {
        return connections.removeIf(connection -> !(connection.request(cluster.leader(), ACK) instanceof Fate.Delivered
                && connection.reply(ACK) instanceof Fate.Delivered));
    }

    private void requireChecks() {
        probed.clear();
        cluster.run(2);
        probed.remove(SimTopology.MEMBER_PORT);
        Set<Integer> expected = new TreeSet<>(targets.values());
        if (http && targets.size() == 1) {
            // A single port has only the HTTP check, and an occasional path check.
            probed.addAll(expected);
        }
        if (http) {
            expected.add(httpTarget);
            model().withPortPools(pool(NAME))
                    .forEach(pool -> model().presentMembersOf(pool.id())
                            .forEach(member -> assertEquals(
                                    httpTarget,
                                    pool.monitor().probeTarget(member.key()).port(),
                                    history::toString)));
        }
        assertEquals(expected, probed, history::toString);
    }

    /** Every view gives the members the target of the lowest port. */
    private void requireShownPort() throws InterruptedException {
        int shown = targets.firstEntry().getValue();
        long index = journal.index();
        journal.advanced(index + 1, cluster.latest());
        journal.after(index, Duration.ZERO).entries().stream()
                .flatMap(entry -> entry.changes().stream())
                .forEach(change -> {
                    if (change instanceof ClusterChange.MemberChanged event
                            && event.pool().equals(NAME)) {
                        watched.put(event.member().name(), event.member().key().port());
                    }
                });
        assertEquals(Set.of(shown), Set.copyOf(watched.values()), history::toString);
        var slots = (GetPoolSlotsResponse)
                api.call(GetPoolSlotsRequest.newBuilder().setPool(NAME).build());
        var members = (ListMembersResponse)
                api.call(ListMembersRequest.newBuilder().setPool(NAME).build());
        Stream.concat(
                        slots.getMembersList().stream()
                                .filter(share -> !share.getRetired())
                                .map(MemberShare::getAddress),
                        members.getMembersList().stream()
                                .map(status -> status.getMember().getAddress()))
                .forEach(address -> assertTrue(address.endsWith(":" + shown), () -> address + " after " + history));
    }

    /** Whatever the edits were, the final file must change nothing, and give a new service the same export and addresses. */
    private void requireSameAsNew() throws IOException {
        succeed("diff --exact -f " + write(file()));
        String otherVip = world.topology.vip(2).toString();
        succeed("apply --wait committed -f "
                + write(file().replace(NAME, "copy")
                        .replace(vip.toString(), otherVip)
                        .replace("team: a", "team: b")));
        assertEquals(
                succeed("export --minimal -l team=b")
                        .out()
                        .replace("copy", NAME)
                        .replace(otherVip, vip.toString())
                        .replace("team: b", "team: a"),
                succeed("export --minimal -l team=a").out().replaceAll("(?ms)^prefixLists:.*", ""),
                history::toString);
        assertEquals(describe("copy"), describe(NAME), history::toString);
        succeed("service delete copy");
    }

    /** A second VIP for one of the ports leads to the same target. */
    private void requireSecondVip(int port) {
        succeed("listener create second %s:%d --pool shop".formatted(world.topology.vip(2), port));
        var second = model().services().find("second").orElseThrow();
        assertEquals(
                OptionalInt.of(targets.getOrDefault(port, 0)),
                second.ports(model()).target(second.listeners().getFirst()),
                history::toString);
        succeed("listener delete second");
    }

    /** The export must change nothing, and create the same service under another name and VIP. */
    private void requireExport(String command) throws IOException {
        String export = succeed(command).out();
        succeed("diff --exact -f " + write(export));
        String selected = command.contains("-l")
                ? export
                : succeed(command + " -l team=a").out();
        succeed("apply --wait committed -l team=a -f "
                + write(selected.replace(NAME, "copy")
                        .replace(vip.toString(), world.topology.vip(2).toString())
                        .replaceAll("(?m)^revision:.*", "")));
        assertEquals(describe(NAME), describe("copy"), () -> selected + history);
        succeed("service delete copy");
    }

    private List<Object> describe(String name) {
        var service = model().services().find(name).orElseThrow();
        ServicePorts ports = service.ports(model());
        return List.of(
                service.listeners().stream()
                        .map(listener -> listener.traffic().ports() + ":" + ports.target(listener) + " checked with "
                                + ports.tcpTargets(model().listenersOf(listener.poolId())))
                        .toList(),
                http ? ports.checked() : ports.isTarget(ports.checked(), service.listeners()),
                model().presentMembersOf(service.pool().id()).stream()
                        .map(member -> member.name() + member.key().address())
                        .sorted()
                        .toList(),
                service.pool().balance());
    }
}
