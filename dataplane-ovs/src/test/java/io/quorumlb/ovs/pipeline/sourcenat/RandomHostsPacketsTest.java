package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.ConfigurableHost.Trait;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.testing.SeededTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What works directly also works through the VIP. Each seed draws the hosts of a client and a server, and runs every
 * conversation between them on both paths. {@code -Dsockets.firstSeed=N} runs other seeds.
 */
public class RandomHostsPacketsTest extends HostsFixture {
    private static final int ROUNDS = 4;
    private static final int CONVERSATIONS = 6;

    /** Longer than the timers for half-closed connections, listings and refreshes, and just short of the idle timeout. */
    private static final List<Integer> SILENT_MINUTES = List.of(3, 12, 30, 59);

    /** The seeds begin with these servers in turn, so that a few cover them all. */
    private static final List<Set<Trait>> SERVERS =
            List.of(Set.of(Trait.NAT), Set.of(Trait.REJECTS_INVALID), Set.of(Trait.DROPS_INVALID), Set.of());

    /** The events before a silence. */
    private enum Event {
        MOVE_VIP,
        RESTART_CONTROLLER,
        SERVER_FORGETS,
        CLIENT_FORGETS,
        SERVER_REJECTS_SYNS
    }

    /**
     * Two connections that do the same.
     *
     * @param senders the ends that have not sent a FIN
     */
    private record Conversation(Pair direct, Pair balanced, List<End> senders) {
        List<Pair> both() {
            return List.of(direct, balanced);
        }
    }

    private final List<String> history = new ArrayList<>();
    private final List<Conversation> open = new ArrayList<>();
    private final Random random = new Random();
    private int vipNode = 1;

    @SeededTest(20)
    void whatWorksDirectlyWorksThroughTheVip(long number) throws DatapathException {
        long seed = Long.getLong("sockets.firstSeed", 0) + number;
        random.setSeed(new Random(seed).nextLong());
        try {
            run(SERVERS.get(Math.floorMod(seed, SERVERS.size())));
        } catch (AssertionError failed) {
            throw new AssertionError(
                    "seed %d: %s after%n%s".formatted(seed, failed.getMessage(), String.join("\n", history)), failed);
        }
    }

    private void run(Set<Trait> required) throws DatapathException {
        family = pick(List.of(IpFamily.values()));
        Set<Trait> ofServer = subset(Trait.class, 5);
        ofServer.addAll(required);
        Set<Trait> ofClient = subset(Trait.class, 3);
        history.add("%s, server %s, client %s".formatted(family, ofServer, ofClient));
        serve(ofServer, ofClient);
        crowdSourcePorts();
        Stream.of(End.values()).forEach(this::reuseClientPort);
        for (int round = 0; round < ROUNDS; round++) {
            while (open.size() < CONVERSATIONS) {
                open.add(begin());
            }
            open.forEach(conversation -> awaitEverywhere(conversation.balanced().port(), copy -> !copy.isClosed()));
            // After a FIN, the conntrack of a host believes any reset too.
            if (random.nextInt(3) == 0 && open.getLast().senders().size() == 2) {
                history.add("stray reset of " + open.getLast().balanced().port());
                surviveStrayReset(open.getLast().balanced(), vipNode);
            }
            // In the first round nothing goes wrong at all.
            pause(round == 0 ? Set.of() : subset(Event.class, 3));
            if (!open.isEmpty()) {
                Conversation ended = open.remove(random.nextInt(open.size()));
                close(ended, pick(ended.senders()));
            }
        }
    }

    /** The kernel datapath alters SYNs only for a listener whose members have few source ports left. */
    private void crowdSourcePorts() {
        if (PrivateSwitch.onKernel()) {
            var _ = net.node(1).host().namespace().call(() -> {
                net.node(1)
                        .datapath()
                        .sourcePorts()
                        .write(
                                TrackingFixture.intent(1, listeners(POOL), List.of(served)),
                                new TreeMap<>(Map.of(1, PortReuse.RETRY_WITHOUT_TIMESTAMP)));
                return true;
            });
        }
    }

    /** A busy client has only one free port. If it closes first, it needs timestamps to use that port again. */
    private void reuseClientPort(End first) {
        int port = nextPort++;
        history.add("reuse of %d, %s closes first".formatted(port, first));
        client.sockets().namespace().run("sysctl", "-qw", "net.ipv4.ip_local_port_range=%d %d".formatted(port, port));
        boolean reusable = first == End.MEMBER
                || (client.has(Trait.TW_REUSE) && !client.has(Trait.NO_TIMESTAMPS) && !server.has(Trait.NO_TIMESTAMPS));
        for (int use = 0; use < (reusable ? 2 : 1); use++) {
            close(
                    compareOptions(
                            connectFromFreePort(FlatFixture.member(family, 1), memberPort, port),
                            connectFromFreePort(vip(), 80, port)),
                    first);
        }
    }

    private Pair connectFromFreePort(IpAddress to, int port, int clientPort) {
        return pair(client.sockets(), client.sockets().connectOncePortIsFree(to, port), clientPort);
    }

    private static Conversation compareOptions(Pair direct, Pair balanced) {
        direct.client()
                .options()
                .ifPresent(expected ->
                        assertEquals(expected, balanced.client().options().orElse(expected), "the TCP options"));
        return new Conversation(direct, balanced, new ArrayList<>(List.of(End.values())));
    }

    private Conversation begin() {
        int port = nextPort++;
        Pair direct =
                pair(client.sockets(), client.sockets().connect(FlatFixture.member(family, 1), memberPort, port), port);
        Conversation conversation = compareOptions(direct, open(client.sockets()));
        if (random.nextBoolean()) {
            End shut = conversation.senders().remove(random.nextInt(2));
            conversation.both().forEach(pair -> pair.socket(shut).shutDown());
        }
        history.add("open %d, senders %s".formatted(conversation.balanced().port(), conversation.senders()));
        return conversation;
    }

    /** Lets all conversations stay silent, and then continues them. */
    private void pause(Set<Event> events) throws DatapathException {
        int minutes = pick(SILENT_MINUTES);
        history.add("%s, then %d silent minutes".formatted(events, minutes));
        for (End end : End.values()) {
            open.forEach(conversation ->
                    conversation.both().forEach(pair -> pair.socket(end).awaitAcknowledged()));
        }
        for (Event event : events) {
            cause(event, 1 + random.nextInt(3));
        }
        staySilent(Duration.ofMinutes(minutes));
        server.acceptSyns();
        if (events.contains(Event.SERVER_FORGETS) || events.contains(Event.CLIENT_FORGETS)) {
            open.removeIf(conversation -> !resumesDirectly(conversation));
        } else {
            long served = open.stream()
                    .filter(conversation -> conversation.senders().contains(End.MEMBER))
                    .count();
            Conditions.await(
                    () -> counts().stream().allMatch(count -> count >= served),
                    () -> "the nodes count %s of %d".formatted(counts(), served));
        }
        for (Conversation conversation : open) {
            Collections.shuffle(conversation.senders(), random);
            int bytes = 1 + random.nextInt(50_000);
            conversation.senders().forEach(end -> conversation.both().forEach(pair -> transfer(pair, end, bytes)));
        }
    }

    private void cause(Event event, int node) throws DatapathException {
        switch (event) {
            case MOVE_VIP -> {
                vipNode = node;
                moveVip(node);
            }
            case RESTART_CONTROLLER -> {
                net.node(node).stopController();
                install(net.node(node));
                Conditions.await(() -> !counts().contains(-1L));
            }
            case SERVER_FORGETS -> server.forgetConnections();
            case CLIENT_FORGETS -> client.forgetConnections();
            case SERVER_REJECTS_SYNS -> server.rejectSyns();
        }
    }

    /** A host that has forgotten a connection may not pick it up again. If it does, it must on both paths. */
    private boolean resumesDirectly(Conversation conversation) {
        End end = pick(conversation.senders());
        boolean works = conversation
                .direct()
                .socket(end)
                .attemptTransferTo(conversation.direct().socket(end.other()));
        history.add("%s resumes %d, directly: %s"
                .formatted(end, conversation.balanced().port(), works));
        if (works) {
            transfer(conversation.balanced(), end, 1);
        }
        return works;
    }

    private static void transfer(Pair pair, End from, int bytes) {
        assertEquals(
                FlatHost.OK,
                pair.socket(from).transferTo(pair.socket(from.other()), bytes),
                "from the %s of %d".formatted(from, pair.port()));
    }

    private void close(Conversation conversation, End first) {
        history.add("%s closes %d".formatted(first, conversation.balanced().port()));
        for (Pair pair : conversation.both()) {
            pair.socket(first).shutDown();
            assertEquals("EOFError", pair.socket(first.other()).read(1));
            pair.socket(first.other()).close();
            assertEquals("EOFError", pair.socket(first).read(1));
            pair.socket(first).close();
        }
    }

    private <E extends Enum<E>> Set<E> subset(Class<E> type, int oneIn) {
        Set<E> chosen = EnumSet.allOf(type);
        chosen.removeIf(_ -> random.nextInt(oneIn) != 0);
        return chosen;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
