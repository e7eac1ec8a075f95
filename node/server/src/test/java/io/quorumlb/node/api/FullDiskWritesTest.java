package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status.Code;
import io.quorumlb.consensus.log.LogCondition;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FullDiskWritesTest {
    private static String prefixList(String name, int prefixes) {
        return IntStream.range(0, prefixes)
                .mapToObj(i -> "prefixes: '2001:db8:1:2:3:4:%x:1/128'".formatted(i + 1))
                .collect(Collectors.joining(
                        " ", "options { request_id: '%s' } prefix_list { name: '%s' ".formatted(name, name), " }"));
    }

    @Test
    void fullDiskRejectsLargeWritesAndALowReserveAllButRetries() throws Exception {
        try (var site = StandaloneCluster.serving()) {
            StandaloneNode node = site.node;
            node.report(LogCondition.DISK_FULL);
            CallAssertions.refused(
                    Code.FAILED_PRECONDITION,
                    "the limit is 65536 while the disk of node n1 is full",
                    () -> ApiCalls.call(node.channel, "CreatePrefixList", prefixList("large", 5000)));
            var first = ApiCalls.call(node.channel, "CreatePrefixList", prefixList("small", 1));

            node.report(LogCondition.RESERVE_LOW);
            CallAssertions.refused(
                    Code.FAILED_PRECONDITION,
                    "kept for failovers",
                    () -> ApiCalls.call(node.channel, "CreatePrefixList", prefixList("other", 1)));
            assertEquals(first, ApiCalls.call(node.channel, "CreatePrefixList", prefixList("small", 1)));
        }
    }
}
