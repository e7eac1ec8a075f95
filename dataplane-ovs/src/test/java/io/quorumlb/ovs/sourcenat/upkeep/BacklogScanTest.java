package io.quorumlb.ovs.sourcenat.upkeep;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.REPORTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.connection.NatStatus.Unknown;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the connections without a copy while the announcer gets no turn, as in an overload. */
class BacklogScanTest {
    private final List<ClientSide> connections = new ArrayList<>();
    private final List<ClientSide> reports = new ArrayList<>();
    private long now;
    private final NatContext context = new NatContext(
            proxy(NatSwitch.class, (_, method, _) -> {
                throw new AssertionError("unexpected call of " + method.getName());
            }),
            (_, _, _) -> {},
            () -> now,
            () -> Instant.EPOCH,
            () -> {});
    private final Announcer announcer = new Announcer(context, (_, _, _) -> {});
    private final BacklogScan scan = new BacklogScan(context, announcer);

    @SuppressWarnings("unchecked") // the argument of NatTable.poll
    BacklogScanTest() {
        context.use(proxy(NatTable.class, (_, method, arguments) -> {
            if (method.getName().equals("list")) {
                return listing();
            }
            reports.forEach((Consumer<ClientSide>) arguments[0]);
            reports.clear();
            return true;
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {Tuple.TCP, Tuple.UDP})
    void reportedConnectionsCountOnceTheyAreOverdue(int protocol) throws DatapathException {
        report(open(30, protocol));
        pass(900);
        assertEquals(0, announcer.backlog());

        report(open(5, protocol));
        pass(200);
        assertEquals(30, announcer.backlog());
        pass(400);
        assertEquals(35, announcer.backlog());
    }

    @Test
    void numberIsUnknownUntilLostConnectionsAreFoundAndThenExact() throws DatapathException {
        assertEquals(Optional.of(Unknown.STARTING), scan.unknown());
        scan.hurry(1);
        assertEquals(Optional.empty(), scan.unknown());

        report(open(100, Tuple.UDP));
        var _ = open(Announcer.WAITING_MAX + 900, Tuple.TCP);
        for (int round = 0; round < 2; round++) {
            scan.onLoss();
            pass(2000);
            assertEquals(Optional.of(Unknown.LOST_REPORTS), scan.unknown());
            scan.hurry(1);
            assertEquals(round == 0, scan.unknown().isPresent(), "only newly found connections are not due yet");
            pass(1001);
            assertEquals(Optional.empty(), scan.unknown());
            assertEquals(connections.size(), announcer.backlog() + scan.unqueued());
        }
    }

    private void pass(long millis) {
        now += Duration.ofMillis(millis).toNanos();
    }

    private void report(List<ClientSide> opened) throws DatapathException {
        reports.addAll(opened);
        assertTrue(announcer.poll(_ -> {}));
    }

    private List<ClientSide> open(int count, int protocol) {
        List<ClientSide> opened = IntStream.range(connections.size(), connections.size() + count)
                .mapToObj(number -> new Tuple(new Ipv4Address(number), new Ipv4Address(-2), protocol, 4711, 80))
                .map(request -> new ClientSide(
                        request, request, KNOWN | REPORTING | CARRIED | 1, 0, new MacAddress(2), 1, true, 60))
                .toList();
        connections.addAll(opened);
        return opened;
    }

    private NatTable.Listing listing() {
        var rest = new ArrayDeque<>(connections);
        return new NatTable.Listing() {
            @Override
            public boolean isDone() {
                return rest.isEmpty();
            }

            @Override
            public List<ClientSide> next() {
                return IntStream.range(0, Math.min(200, rest.size()))
                        .mapToObj(_ -> rest.remove())
                        .toList();
            }

            @Override
            public void close() {}
        };
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
