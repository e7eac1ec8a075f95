package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.SYN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.simulation.ClientConnection.Fate;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/operations/pipeline.md with the real lbctl, while clients open connections and use all earlier ones. */
@Tag("slow")
@Tag("simulation")
class PipelinePageTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");
    private static final Pattern REVISION = Pattern.compile("revision (\\d+)");

    /** The page's servers, which are the hosts 1 to 4. */
    private static final List<String> SERVERS = List.of("192.0.2.21", "192.0.2.22", "192.0.2.31", "192.0.2.32");

    private final ScriptedCluster cluster = ScriptedCluster.withSourceNat();
    private final IpAddress vip = cluster.world.topology.vip(1);
    private final List<ClientConnection> connections = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private boolean serving;
    private String revision = "";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path directory;

    @Test
    void canarySwitchAndRollbackFailNoConnection() throws IOException {
        Iterator<String> page = BLOCK.matcher(Files.readString(Repository.path("docs/operations/pipeline.md")))
                .results()
                .map(block -> block.group(1))
                .iterator();
        String blue = page.next();
        String check = page.next();
        String apply = page.next();
        String head = blue.substring(0, blue.indexOf("  - {"));
        try (var api = new ApiBridge(cluster, this::passTime)) {
            commit(blue);
            run(api, check, 1);
            run(api, apply, 0);
            serving = true;
            assertReached(Set.of(1, 2));

            String canary = head + page.next();
            commit(canary);
            run(api, check, 1);
            run(api, apply, 0);
            assertReached(Set.of(1, 2, 3));

            commit(head + page.next());
            run(api, check, 1);
            run(api, page.next(), 0);
            assertReached(Set.of(3, 4));

            run(api, page.next(), 0);
            assertReached(Set.of(1, 2, 3));
            commit(canary);
            run(api, check, 0);
        }
        assertEquals(List.of(), failures);
        assertTrue(!page.hasNext() && cluster.latest().lastBackupMillis() > 0);

        // The age of the backup is unknown after a restart, and then that of the same backup.
        OptionalLong recorded = OptionalLong.of(cluster.latest().lastBackupMillis());
        cluster.world.nodes().forEach(SimNode::stop);
        cluster.world.nodes().forEach(SimNode::start);
        assertEquals(Set.of(OptionalLong.empty()), reportedBackups());
        cluster.run(10);
        assertEquals(Set.of(recorded), reportedBackups());
    }

    private Set<OptionalLong> reportedBackups() {
        return cluster.world.nodes().stream()
                .map(node -> node.state().log().lastBackupMillis())
                .collect(Collectors.toSet());
    }

    private void commit(String manifest) throws IOException {
        String text = manifest.replace("192.0.2.50", vip.toString());
        for (int host = 1; host <= SERVERS.size(); host++) {
            text = text.replace(
                    SERVERS.get(host - 1),
                    cluster.world.topology.key(host).address().toString());
        }
        Files.writeString(Files.createDirectories(directory.resolve("lb")).resolve("shop.yaml"), text);
    }

    /** Runs the commands of a block. All but the last must succeed. */
    private void run(ApiBridge api, String block, int lastStatus) {
        List<String> commands = block.lines().toList();
        for (String command : commands) {
            int status = command.equals(commands.getLast()) ? lastStatus : 0;
            ApiBridge.Output output = api.lbctl(command.substring("lbctl ".length())
                    .replace("-f lb", "-f " + directory.resolve("lb"))
                    .replace(
                            "cluster.backup",
                            directory.resolve("cluster.backup").toString())
                    .replace("REVISION", revision));
            assertEquals(status, output.status(), () -> command + ": " + output);
            revision = REVISION.matcher(output.out())
                    .results()
                    .findFirst()
                    .map(found -> found.group(1))
                    .orElse(revision);
        }
    }

    /** Runs before each call of lbctl, so that its waits see the cluster progress. */
    private void passTime() {
        cluster.world.run(Duration.ofMillis(250));
        connections.forEach(connection -> {
            require(connection, connection.request(cluster.leader(), ACK));
            require(connection, connection.reply(ACK));
        });
        if (serving) {
            var _ = connect();
        }
    }

    /** Checks the hosts that get new connections. A canary may need many more than the others. */
    private void assertReached(Set<Integer> expected) {
        Set<Integer> hosts = new TreeSet<>();
        for (int count = 0; count < 16 || (count < 400 && !hosts.containsAll(expected)); count++) {
            hosts.add(connect());
        }
        assertEquals(expected, hosts);
        passTime();
    }

    private int connect() {
        int number = connections.size();
        var connection = new ClientConnection(
                cluster.world,
                new ClientConnection.Tuple(
                        Protocol.TCP, new Ipv4Address(0x0a32_0001 + number), 10_000 + 7 * number, vip),
                80);
        require(connection, connection.request(cluster.leader(), SYN));
        require(connection, connection.reply(SYN | ACK));
        require(connection, connection.request(cluster.leader(), ACK));
        connections.add(connection);
        return connection.host();
    }

    /** Collects the failure, because an assertion on the API's thread would reach only lbctl. */
    private void require(ClientConnection connection, Fate fate) {
        if (!(fate instanceof Fate.Delivered)) {
            failures.add(connection.history());
        }
    }
}
