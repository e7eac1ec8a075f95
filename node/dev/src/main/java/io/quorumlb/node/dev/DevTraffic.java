package io.quorumlb.node.dev;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.simulated.ovs.Packet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the simulated clients of a dev cluster on one thread. No packet leaves the process. */
final class DevTraffic implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DevTraffic.class);
    private static final int TICKS_PER_CLEANUP = 300;

    private final List<DevNode> nodes;
    private final Faults faults;
    private final DevClients clients = new DevClients(this::memberResponds);
    private final Thread thread =
            Thread.ofPlatform().daemon().name("dev-traffic").unstarted(this::run);

    /** By node number. A switch keeps forwarding while its controller is disconnected and has no intent. */
    private final Map<Integer, SwitchIntent> intents = new HashMap<>();

    private Model model = Model.empty();

    private DevTraffic(List<DevNode> nodes, Faults faults) {
        this.nodes = List.copyOf(nodes);
        this.faults = faults;
    }

    static DevTraffic start(List<DevNode> nodes, Faults faults) {
        var traffic = new DevTraffic(nodes, faults);
        traffic.thread.start();
        return traffic;
    }

    private void run() {
        try {
            long next = System.nanoTime();
            for (long tick = 1; ; tick++) {
                DevLinks links = links();
                nodes.forEach(node -> deliverFrames(links, node));
                clients.tick(links);
                if (tick % TICKS_PER_CLEANUP == 0) {
                    nodes.forEach(node -> node.devSwitch().removeExpired());
                }
                // A busy host slows the clients down instead of causing a burst.
                next = Math.max(next + DevClients.TICK.toNanos(), System.nanoTime());
                Thread.sleep(Duration.ofNanos(next - System.nanoTime()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("the simulated traffic stopped after an internal error", e);
        }
    }

    private void deliverFrames(DevLinks links, DevNode node) {
        for (Packet frame : node.takeSentFrames()) {
            if (!links.toPeer(node, frame)) {
                clients.receive(links, frame);
            }
        }
    }

    private DevLinks links() {
        record Running(DevNode node, NodeState state) {}
        List<Running> running = new ArrayList<>();
        nodes.forEach(node -> node.watch().ifPresent(watch -> running.add(new Running(node, watch.current()))));
        running.sort(Comparator.comparingLong(one -> -one.state().appliedIndex()));
        running.stream()
                .findFirst()
                .ifPresent(newest -> model = newest.state().cluster().model());
        List<DevLinks.Host> hosts = new ArrayList<>();
        for (Running one : running) {
            one.state().intent().ifPresent(intent -> intents.put(one.node().number(), intent));
            Optional.ofNullable(intents.get(one.node().number()))
                    .ifPresent(intent -> hosts.add(new DevLinks.Host(one.node(), intent)));
        }
        return new DevLinks(hosts);
    }

    /** A member is silent if a fault fails its probes from every node. */
    private boolean memberResponds(int memberId) {
        return model.members()
                .find(memberId)
                .flatMap(member -> model.pools()
                        .find(member.poolId())
                        .filter(pool -> nodes.stream()
                                .allMatch(node -> faults.failsProbe(node.id(), pool.name(), member.name()))))
                .isEmpty();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
