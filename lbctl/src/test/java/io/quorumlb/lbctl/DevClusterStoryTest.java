package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * One whole story on three nodes, told through lbctl: a member fails, a generation commits, all switches agree on its
 * table, and the member returns. It is not tagged slow, because it is the quick suite's only end-to-end test.
 */
class DevClusterStoryTest {
    /** A row of {@code cluster status} whose installed digest is the expected one. */
    private static final Pattern VERIFIED =
            Pattern.compile("(?m)^web +n[123] +(\\d+) +v\\d +(\\p{XDigit}{16}) +\\2 +CONVERGED$");

    /** A row of {@code pool slots} whose member has slots. */
    private static final Pattern OWNER = Pattern.compile("(?m)^(be\\d) +\\S+ +\\d+ +\\d+ +[1-9]\\d* ");

    private record Table(long generation, String digest) {}

    @Test
    void memberFailsAndReturnsWhileThreeDigestsAgree() throws IOException, InterruptedException {
        var cluster = new RunningDevCluster(27_400);
        try {
            Table before = awaitTable(cluster, _ -> true);

            cluster.run("dev fail member web/be1").endsWith(ExitCode.SUCCESS);
            Table without = awaitTable(cluster, table -> !table.digest().equals(before.digest()));
            assertNotEquals(before.generation(), without.generation());
            assertEquals(List.of("be2", "be3", "be4"), slotOwners(cluster));

            cluster.run("dev heal").endsWith(ExitCode.SUCCESS);
            Table after = awaitTable(cluster, table -> table.generation() > without.generation());
            assertEquals(before.digest(), after.digest());
            assertEquals(List.of("be1", "be2", "be3", "be4"), slotOwners(cluster));
        } finally {
            cluster.stop();
        }
    }

    private static Table awaitTable(RunningDevCluster cluster, Predicate<Table> condition) {
        return agreedTable(cluster.runUntil(
                        "cluster status",
                        status -> agreedTable(status).filter(condition).isPresent()))
                .orElseThrow();
    }

    /** Returns the table of the pool web, if all three nodes have verified the same one. */
    private static Optional<Table> agreedTable(CommandResult status) {
        List<Table> tables = VERIFIED.matcher(status.out())
                .results()
                .map(row -> new Table(Long.parseLong(row.group(1)), row.group(2)))
                .toList();
        return tables.size() == 3 && tables.stream().distinct().count() == 1
                ? Optional.of(tables.getFirst())
                : Optional.empty();
    }

    private static List<String> slotOwners(RunningDevCluster cluster) {
        String shares = cluster.run("pool slots web").endsWith(ExitCode.SUCCESS).out();
        return OWNER.matcher(shares).results().map(row -> row.group(1)).sorted().toList();
    }
}
