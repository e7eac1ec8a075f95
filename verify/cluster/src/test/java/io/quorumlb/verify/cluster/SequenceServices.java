package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Two temporary services on the lab's members, one with {@code nat} and one with {@code source_nat}, and the connections
 * that a test holds to them. Each service has a pool and a listener of its name, and a spare pool.
 */
final class SequenceServices implements AutoCloseable {
    private static final int HELD = 60;
    private static final AtomicInteger NEXT_CLIENT_PORT = new AtomicInteger(10_000);

    /** The health check of each set. The first fails while a member has the file /run/deaf. */
    private static final List<String> MONITORS =
            List.of("type: MONITOR_TYPE_UDP, port: 5354, payload: cGluZw==", "type: MONITOR_TYPE_TCP");

    /** A ramp needs a high weight. The second set outlives a test, after which all weights are reset to 1. */
    private static final List<Integer> WEIGHTS = List.of(100, 1);

    private final Lab lab;
    private final List<Service> services;
    private final List<HeldConnections> held = new ArrayList<>();

    private record Service(String name, String forwarding, String vip, int memberPort) {}

    /**
     * Creates the services. be1 to be3 serve them, and be4 their spare pools.
     *
     * @param set 0 or 1; two sets can exist at a time
     * @param poolFields further fields of each pool's manifest entry, each with a leading comma
     */
    SequenceServices(Lab lab, int set, String poolFields) {
        this.lab = lab;
        services = List.of(
                new Service("nat" + set, "FORWARDING_NAT", "10.99.0.2" + 2 * set, 8100 + 2 * set),
                new Service("snat" + set, "FORWARDING_SOURCE_NAT", "10.99.0.2" + (2 * set + 1), 8101 + 2 * set));
        var pools = new StringBuilder("pools:\n");
        var members = new StringBuilder("members:\n");
        var listeners = new StringBuilder("listeners:\n");
        for (Service service : services) {
            for (String pool : List.of(service.name, service.name + "-spare")) {
                pools.append(("- {name: %s, forwarding: %s, hostTimeout: 3s, guards: {flapLimit: 0}%s, monitor: {%s,"
                                + " intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}}\n")
                        .formatted(pool, service.forwarding, poolFields, MONITORS.get(set)));
            }
            for (String member : Lab.MEMBERS) {
                members.append("- {name: %s, pool: %s, segment: %s, address: \"%s:%d\", weight: %d}\n"
                        .formatted(
                                member,
                                service.name + (member.equals("be4") ? "-spare" : ""),
                                LabPool.WEB.address(member).toString().startsWith("10.20.") ? "p2" : "p3",
                                LabPool.WEB.address(member),
                                service.memberPort,
                                WEIGHTS.get(set)));
            }
            listeners.append("- {name: %s, vip: %s, protocol: PROTOCOL_TCP, port: 80, pool: %1$s}\n"
                    .formatted(service.name, service.vip));
        }
        lab.container("n1")
                .shell("lbctl --timeout 60s apply -f - <<'END'\n%s%s%sEND".formatted(pools, members, listeners));
        awaitServedBy(Set.of("be1", "be2", "be3"));
    }

    /** Runs lbctl for each service, with its name in place of {@code $S}. */
    void each(String arguments) {
        each("n1", arguments);
    }

    /** The same on another node. */
    void each(String node, String arguments) {
        services.forEach(service -> lab.container(node)
                .withTimeout(Await.HANG)
                .shell("lbctl --timeout 60s " + arguments.replace("$S", service.name)));
    }

    /** Waits until new connections to both services reach exactly these members. */
    void awaitServedBy(Set<String> members) {
        for (Service service : services) {
            PollTimer.start().until(service.name + " is served by " + members, () -> {
                Traffic traffic =
                        Traffic.send(lab.container("client"), service.vip + ":80", "--count", "60", "--timeout", "2");
                return traffic.lost() == 0 && traffic.members().keySet().equals(members)
                        ? Optional.empty()
                        : Optional.of(traffic.toString());
            });
        }
    }

    /** Opens connections to both services and keeps them idle; returns the members that accepted them. */
    Set<String> hold() {
        Set<String> members = new TreeSet<>();
        for (Service service : services) {
            int first = NEXT_CLIENT_PORT.getAndAdd(HELD);
            held.add(HeldConnections.open(service.vip + ":80", first, first + HELD - 1));
            assertEquals(Map.of(), held.getLast().opened().broken(), service.name);
            members.addAll(held.getLast().opened().members().values());
        }
        // A connection counts as established once its copy has had a second to arrive.
        PollTimer.start().always("copies are on their way", Duration.ofSeconds(1), Optional::empty);
        return members;
    }

    /** Sends a request on every held connection, which its first member must answer. */
    void assertAllKept() {
        for (int i = 0; i < held.size(); i++) {
            String group = "group %d of %s".formatted(i / services.size() + 1, services.get(i % services.size()).name);
            HeldConnections.Round round = held.get(i).ask();
            assertEquals(Map.of(), round.broken(), group);
            assertEquals(held.get(i).opened().members(), round.members(), group);
        }
    }

    @Override
    public void close() {
        held.forEach(HeldConnections::close);
        lab.heal();
        lab.leader();
        each("pool delete $S --cascade");
        each("pool delete $S-spare --cascade");
    }
}
