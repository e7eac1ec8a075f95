package io.quorumlb.node.dev;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.simulated.ovs.Packet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;

/** The clients of all services: when they connect, how much they send, and when they leave. For one thread. */
final class DevClients {
    /** The time between two calls of {@link #tick}. */
    static final Duration TICK = Duration.ofMillis(100);

    private static final int TICKS_PER_SECOND = 10;

    /** Equal to the period of the audit, so that each rate includes one exchange of every connection. */
    private static final int EXCHANGE_TICKS = 2 * TICKS_PER_SECOND;

    /** Short enough to watch a drain end. */
    private static final int LIFETIME_MIN_TICKS = 5 * TICKS_PER_SECOND;

    private static final int LIFETIME_MAX_TICKS = 25 * TICKS_PER_SECOND;

    /** The mean number of a service's connections. They are visible only with source NAT, so other modes need fewer. */
    private static final int SOURCE_NAT_CONNECTIONS = 150;

    private static final int OTHER_CONNECTIONS = 30;

    /** The mean number over all services, which bounds the CPU time. */
    private static final int CONNECTIONS_MAX = 600;

    private static final int REQUEST_BYTES = 180;
    private static final int REPLY_BYTES = 1_400;
    private static final int CLIENTS = 250;
    private static final int PORT_MIN = 32_768;
    private static final int PORTS = 28_000;

    private final SplittableRandom random = new SplittableRandom();
    private final IntPredicate memberResponds;
    private final List<Client> clients = new ArrayList<>();

    /** By listener ID, the fraction of a connection that is due. */
    private Map<Integer, Double> due = Map.of();

    private long tick;
    private int nextPort;

    private record Client(DevConnection connection, long start, long end, int replyPackets) {}

    /**
     * Creates the clients without connections.
     *
     * @param memberResponds takes a member ID
     */
    DevClients(IntPredicate memberResponds) {
        this.memberResponds = memberResponds;
    }

    /** Opens, uses and closes the connections that are due. */
    void tick(DevLinks links) {
        tick++;
        clients.removeIf(client -> client.connection().hasEnded());
        for (Client client : clients) {
            if (tick >= client.end()) {
                client.connection().close(links);
            } else if ((tick - client.start()) % EXCHANGE_TICKS == 1) {
                client.connection()
                        .exchange(
                                links,
                                new Burst(client.replyPackets() / 2, REQUEST_BYTES),
                                new Burst(client.replyPackets(), REPLY_BYTES));
            }
        }
        links.hosts().stream().findFirst().ifPresent(host -> open(links, host.intent()));
    }

    /** Passes a controller's packet to the connection that it belongs to. */
    void receive(DevLinks links, Packet packet) {
        clients.forEach(client -> client.connection().receive(links, packet));
    }

    private void open(DevLinks links, SwitchIntent intent) {
        double total = intent.listeners().stream()
                .mapToDouble(listener -> connections(intent, listener))
                .sum();
        double scale = Math.min(1, CONNECTIONS_MAX / total);
        double lifetime = (LIFETIME_MIN_TICKS + LIFETIME_MAX_TICKS) / 2.0;
        Map<Integer, Double> next = new HashMap<>();
        for (ServedListener listener : intent.listeners()) {
            if (!due.containsKey(listener.id())
                    && !links.hosts().stream().allMatch(host -> serves(host.intent(), listener))) {
                // Clients come only once a service has been up, so that a new cluster reports no drops.
                continue;
            }
            double arrivals = scale * connections(intent, listener) * demand(listener) / lifetime;
            double pending = due.getOrDefault(listener.id(), trait(listener, 0)) + arrivals;
            for (; pending >= 1; pending--) {
                var connection = new DevConnection(newTuple(listener), memberResponds);
                connection.open(links);
                // Services differ by a factor of up to 30 in the volume of a connection.
                int replyPackets = (int) (20 * Math.pow(30, trait(listener, 1)) * random.nextDouble(0.5, 1.5));
                clients.add(new Client(
                        connection, tick, tick + random.nextInt(LIFETIME_MIN_TICKS, LIFETIME_MAX_TICKS), replyPackets));
            }
            next.put(listener.id(), pending);
        }
        due = next;
    }

    private static boolean serves(SwitchIntent intent, ServedListener listener) {
        return listener.pools().stream()
                .flatMap(pool -> intent.pool(pool).stream())
                .anyMatch(pool -> pool.status() == SwitchIntent.PoolStatus.SERVING);
    }

    private static int connections(SwitchIntent intent, ServedListener listener) {
        return intent.forwardingOf(listener) == Forwarding.SOURCE_NAT ? SOURCE_NAT_CONNECTIONS : OTHER_CONNECTIONS;
    }

    /** Returns a factor around 1: two waves, of ten and of two and a half minutes, with a phase per service. */
    private double demand(ServedListener listener) {
        double minutes = tick / (60.0 * TICKS_PER_SECOND);
        return 1
                + 0.3 * Math.sin(2 * Math.PI * (minutes / 10 + trait(listener, 2)))
                + 0.15 * Math.sin(2 * Math.PI * (minutes / 2.5 + trait(listener, 3)));
    }

    /** Returns a number in 0..1 that is fixed for a service. */
    private static double trait(ServedListener listener, int index) {
        return new SplittableRandom(listener.id() * 4L + index).nextDouble();
    }

    /** Returns a tuple from the documentation networks (RFC 5737, RFC 3849). Ports are reused only after minutes. */
    private Tuple newTuple(ServedListener listener) {
        String network = listener.vip().family() == IpFamily.IPV4 ? "203.0.113." : "2001:db8:c::";
        PortRange ports = listener.traffic().ports();
        nextPort = (nextPort + 7_919) % PORTS;
        return new Tuple(
                IpAddress.parse(network + (1 + random.nextInt(CLIENTS))),
                listener.vip(),
                listener.traffic().transport().orElse(Protocol.TCP).number(),
                PORT_MIN + nextPort,
                random.nextInt(Math.max(1, ports.first()), ports.last() + 1));
    }
}
