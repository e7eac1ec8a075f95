package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.ServiceParts;
import io.quorumlb.consensus.model.ServicePorts;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides which pool serves each listener of a service, and what each of these pools checks.
 *
 * <p>Each TCP target gets a <em>port pool</em> of its own, so that a server's failure on one port does not take it out of
 * the others. The ports share the source pool instead if its settings need one decision for all of them. Without source
 * NAT a listener keeps its pool for as long as it keeps its port, because a move could end its connections.
 */
final class PortLayout {
    /** Every port pool has a copy of each member and a slot table. Further ports share the source pool. */
    private static final int PORT_POOLS_MAX = 7;

    private static final int OWN_PORT = ServicePorts.OWN_PORT;

    private final Pool source;

    private final ServicePorts ports;

    /** The members' TCP ports to which the listeners lead; empty unless they are to be checked. */
    private final SortedSet<Integer> targets;

    private final boolean shared;

    /** False before {@code DECLARED_PORTS}. */
    private final boolean declared;

    /**
     * Analyses a service.
     *
     * @param members those of the source pool
     * @param listeners those of the service
     * @param checksOneTarget true to check even a single target, because the service has lost its other ports
     */
    PortLayout(Pool source, List<Member> members, List<Listener> listeners, boolean checksOneTarget, boolean declared) {
        this.declared = declared;
        this.source = source;
        ports = ServicePorts.of(source, members);
        boolean checks = source.service().filter(ServiceParts::checkPorts).isPresent()
                && source.monitor().sendsProbes();
        SortedSet<Integer> all = ports.tcpTargets(listeners);
        targets = checks && (all.size() > 1 || checksOneTarget) ? all : new TreeSet<>();
        shared = !checks || needsOneDecision(members, listeners);
    }

    /** A client must reach the same server on all ports, or a server's connections count together. */
    private boolean needsOneDecision(List<Member> members, List<Listener> listeners) {
        return source.singlePrimary()
                || source.affinityTimeout().isPresent()
                || source.balance() != BalanceMethod.HASH
                || source.memberMaxConnections() > 0
                || source.follow().isPresent()
                || members.stream().anyMatch(member -> member.maxConnections() > 0)
                || listeners.stream().anyMatch(listener -> listener.hash() != HashFields.FIVE_TUPLE)
                // A port pool could not tell on which port to run the monitor.
                || (ports.checked() == OWN_PORT && ports.hasCheckedPort() && !onlyConnects(listeners));
    }

    /** Returns true if all listeners must use the source pool. */
    boolean isShared() {
        return shared;
    }

    /** Returns the members' port to which a listener leads; empty for a range. */
    OptionalInt target(Listener listener) {
        return ports.target(listener);
    }

    /** Returns true if a listener should leave its pool, which checks another target for the listeners that stay. */
    boolean leaves(Listener listener, List<Listener> staying) {
        SortedSet<Integer> checked = ports.tcpTargets(staying);
        return declared
                && !shared
                && source.forwarding() == Forwarding.SOURCE_NAT
                && !checked.isEmpty()
                && target(listener).stream().anyMatch(target -> targets.contains(target) && !checked.contains(target));
    }

    static boolean isTcp(Listener listener) {
        return listener.traffic().transport().equals(Optional.of(Protocol.TCP));
    }

    /**
     * Returns true if a new listener gets a port pool, unless a pool has its target already.
     *
     * @param ofSource the listeners that the source pool serves so far
     */
    boolean deservesPool(Listener listener, List<Listener> ofSource, int portPools) {
        int target = target(listener).orElse(OWN_PORT);
        return isTcp(listener)
                && targets.contains(target)
                && target != OWN_PORT
                && (declared
                        ? !ports.tcpTargets(ofSource).isEmpty()
                        : target != ports.common() && target != ports.checked())
                && portPools < PORT_POOLS_MAX;
    }

    /** Returns the source pool with the checks for the listeners that it serves. */
    Pool source(List<Listener> served, List<Listener> all) {
        SortedSet<Integer> own = ports.tcpTargets(served);
        HealthMonitor monitor = source.monitor();
        if (declared && !targets.isEmpty() && !own.isEmpty() && !own.contains(OWN_PORT) && onlyConnects(all)) {
            int lowest = ports.tcpTargets(served.stream()
                            .filter(one -> isTcp(one) && target(one).isPresent())
                            .sorted(Comparator.comparingInt(
                                    one -> one.traffic().ports().first()))
                            .limit(1)
                            .toList())
                    .first();
            if (lowest != ports.checked()) {
                monitor = monitor.withPort(lowest == ports.common() ? OptionalInt.empty() : OptionalInt.of(lowest));
            }
        }
        var checks = new ServicePorts(monitor, ports.common());
        return source.withMonitor(monitor)
                .withFurtherPorts(own.stream()
                        .filter(target -> targets.contains(target) && target != OWN_PORT && !checks.connectsTo(target))
                        .toList());
    }

    /** Returns a port pool with the settings of the source pool, and the checks for the listeners that it serves. */
    Pool portPool(Pool present, List<Listener> served, List<Listener> all) {
        SortedSet<Integer> own = ports.tcpTargets(served);
        int ownPort = present.follow().orElseThrow().port();
        int port = !onlyConnects(all) ? ports.checked() : own.isEmpty() ? ownPort : own.first();
        HealthMonitor monitor = ports.hasCheckedPort() && port != OWN_PORT
                ? source.monitor().withPort(port == ownPort ? OptionalInt.empty() : OptionalInt.of(port))
                : source.monitor();
        return Patch.copying(PoolFields.ALL, source)
                .applyTo(present)
                .with()
                .follow(present.follow())
                .dns(Optional.empty())
                .service(Optional.empty())
                .monitor(monitor)
                .furtherPorts(own.stream()
                        .filter(target -> target != OWN_PORT && !new ServicePorts(monitor, ownPort).connectsTo(target))
                        .toList())
                .build();
    }

    /** Returns true if the monitor only connects to one of the service's ports, and so is no verdict on the others. */
    private boolean onlyConnects(List<Listener> listeners) {
        return source.monitor().check() instanceof MonitorCheck.Tcp
                && ports.tcpTargets(listeners).contains(ports.checked());
    }
}
