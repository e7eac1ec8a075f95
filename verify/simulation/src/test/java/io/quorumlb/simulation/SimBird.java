package io.quorumlb.simulation;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** A node's BIRD and its BGP session with the router. Both outlive the controller. */
final class SimBird {
    /** The prepends of the shipped configuration's spare routes, and of a backup route. */
    private static final int SPARE_PREPENDS = 3;

    private static final int BACKUP_PREPENDS = 8;

    private final World world;
    private final SimNode node;
    private SortedSet<IpAddress> routes = new TreeSet<>();
    private SortedSet<IpAddress> backups = new TreeSet<>();
    private int sessionFaults;

    SimBird(World world, SimNode node) {
        this.world = world;
        this.node = node;
    }

    void loseSession() {
        sessionFaults++;
    }

    void restoreSession() {
        sessionFaults--;
    }

    boolean isEstablished() {
        return sessionFaults == 0 && world.lan.reachesRouter(node.id);
    }

    /** Applies an effect that changes the routes; ignores any other. */
    void perform(NodeEffect effect) {
        if (effect instanceof NodeEffect.Announce(var addresses, var longer)) {
            routes = addresses;
            backups = longer;
        } else if (effect instanceof NodeEffect.Withdraw) {
            withdraw();
        }
    }

    void withdraw() {
        routes = new TreeSet<>();
        backups = routes;
    }

    /** Returns the number of prepends of a route. The watchdog demotes all routes of a node whose controller is silent. */
    int prepends(IpAddress address) {
        return (node.hasRouteLease() ? 0 : SPARE_PREPENDS) + (isBackup(address) ? BACKUP_PREPENDS : 0);
    }

    boolean isBackup(IpAddress address) {
        return backups.contains(address);
    }

    /** Returns true if all routes are those of a routed segment's gateway and source addresses. */
    boolean hasOnlySources() {
        return !routes.isEmpty() && routes.stream().allMatch(world.topology::isInRoutedPrefix);
    }

    /** Returns true if the router has a route to the VIP through this node, with or without a prepended AS path. */
    boolean advertises(IpAddress vip) {
        return node.state().settings().bgp() && isEstablished() && routes.contains(vip);
    }

    /** Adds BIRD's exports to a network poll, as a real node does; returns any other event unchanged. */
    NodeEvent withExports(NodeEvent event) {
        if (!(event instanceof NodeEvent.NetworkRead(var view))
                || !node.state().settings().bgp()) {
            return event;
        }
        boolean established = isEstablished();
        var exports = new RouteExports(
                routes,
                established ? routes : new TreeSet<>(),
                !routes.isEmpty() && !node.hasRouteLease(),
                List.of(new BgpSession("router", established, established ? "Established" : "Active")),
                true);
        return new NodeEvent.NetworkRead(view.withRoutes(world.mischief.exports(exports)));
    }
}
