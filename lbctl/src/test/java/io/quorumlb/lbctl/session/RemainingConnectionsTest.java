package io.quorumlb.lbctl.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.Pool;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemainingConnectionsTest {
    private static RemainingConnections.Sample sample(int open, String... missingNodes) {
        var members = ListMembersResponse.newBuilder();
        var status = members.addMembersBuilder();
        status.getMemberBuilder().setPool("web").setName("be1");
        status.getTrafficBuilder().setOpenConnections(open);
        for (String node : missingNodes) {
            members.getTrafficSourceBuilder()
                    .addMissingNodesBuilder()
                    .setNode(node)
                    .setError("unreachable");
        }
        Deque<Message> responses = new ArrayDeque<>(List.of(
                ListPoolsResponse.newBuilder()
                        .addPools(Pool.newBuilder().setName("web").setForwarding(Forwarding.FORWARDING_SOURCE_NAT))
                        .build(),
                members.build(),
                GetCountersResponse.getDefaultInstance()));
        return observe(responses, () -> 0).sample();
    }

    private static RemainingConnections observe(Deque<Message> responses, LongSupplier nanoTime) {
        var cluster = new ClusterReader() {
            @Override
            @SuppressWarnings("unchecked") // The responses are in the order of the requests.
            public <R> R read(Function<ControlServiceBlockingStub, R> call) {
                return (R) responses.remove();
            }
        };
        return new RemainingConnections(
                cluster, List.of(new MemberPath("web", "be1")), "web/be1", RemainingConnections.QUIET, nanoTime);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # replies until | open connections | age of the counters | free after, all in seconds
            0  | 0 | 0  | 30
            50 | 0 | 0  | 80
            0  | 1 | 0  | 120
            0  | 0 | 20 | 50
            """)
    void uncountedMemberIsFreeAfterAnObservedSilence(int repliesUntil, int open, int age, int expected) {
        Deque<Message> responses = new ArrayDeque<>(List.of(ListPoolsResponse.getDefaultInstance()));
        var seconds = new AtomicLong(-1);
        RemainingConnections connections = observe(responses, () -> TimeUnit.SECONDS.toNanos(seconds.get()));
        do {
            var counters = GetCountersResponse.newBuilder();
            var node = counters.addNodesBuilder().setNode("n1").setAgeMillis(age * 1000);
            node.addLeavingBuilder().setPool("web").setMember("be1").setConnections(open);
            node.addMembersBuilder()
                    .setPool("web")
                    .setMember("be1")
                    .getReturnedBuilder()
                    .setPackets(Math.min(seconds.incrementAndGet(), repliesUntil));
            responses.add(counters.build());
        } while (!connections.sample().ended());

        assertEquals(expected, seconds.get());
    }

    @Test
    void connectionsOfAPortPoolCountOnce() {
        var pools = ListPoolsResponse.newBuilder();
        var web = Pool.newBuilder().setName("web").setForwarding(Forwarding.FORWARDING_SOURCE_NAT);
        pools.addPools(web)
                .addPools(web.clone().setName("web.443").setFollow("web").setPortPool(true));
        Deque<Message> responses = new ArrayDeque<>(List.of(pools.build()));
        for (Pool pool : pools.getPoolsList()) {
            var members = ListMembersResponse.newBuilder();
            var status = members.addMembersBuilder();
            status.getMemberBuilder().setPool(pool.getName()).setName("be1");
            status.getTrafficBuilder().setOpenConnections(pool.getPortPool() ? 2 : 5);
            responses.add(members.build());
        }
        assertEquals(
                "web/be1 has 5 open connections",
                observe(responses, () -> 0).sample().text());
    }

    @Test
    void countThatLacksANodeIsNotExact() {
        assertEquals(new RemainingConnections.Sample(false, true, "web/be1 has 2 open connections"), sample(2));
        assertEquals(
                new RemainingConnections.Sample(false, false, "web/be1 has at least 2 open connections"),
                sample(2, "n2"));
        assertEquals(new RemainingConnections.Sample(false, false, "web/be1 receives 0 packets/s"), sample(0, "n2"));
    }
}
