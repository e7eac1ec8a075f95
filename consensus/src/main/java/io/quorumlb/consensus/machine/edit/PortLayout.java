package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.ServiceParts;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which pool serves each listener of a service, and what each of these pools checks.
 *
 * <p>A listener keeps its pool for as long as it keeps its port, because a move would start a handover. A new TCP port
 * gets a <em>port pool</em> of its own, so that a server's failure on one port does not take it out of the others. The
 * ports share the source pool instead if its settings need one decision for all of them.
 */
final class PortLayout {
    /** Every port pool has a copy of each member and a slot table. Further ports share the source pool. */
    private static final int PORT_POOLS_MAX = 7;

    /** The target of a listener that leads to each member's own port, if those differ. */
    private static final int OWN_PORT = 0;

    private final Pool source;

    /** The port of all members, or {@link #OWN_PORT}. */
    private final int commonPort;

    /** The members' TCP ports to which the listeners lead; empty unless there are several to check. */
    private final SortedSet<Integer> targets;

    private final boolean shared;

    /**
     * Analyses a service.
     *
     * @param members those of the source pool
     * @param listeners those of the service
     */
    PortLayout(Pool source, List<Member> members, List<Listener> listeners) {
        this.source = source;
        List<Integer> ports = Stream.concat(
                        members.stream().map(member -> member.key().port()),
                        source.dns().map(DnsSource::port).filter(port -> port != 0).stream())
                .distinct()
                .toList();
        commonPort = ports.size() == 1 ? ports.getFirst() : OWN_PORT;
        boolean checks = source.service().filter(ServiceParts::checkPorts).isPresent()
                && source.monitor().sendsProbes();
        SortedSet<Integer> all = targetsOf(listeners);
        targets = checks && all.size() > 1 ? all : new TreeSet<>();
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
                || (monitorPort() == OWN_PORT && hasPort(source.monitor()) && !onlyConnects(listeners));
    }

    /** Returns true if all listeners must use the source pool. */
    boolean isShared() {
        return shared;
    }

    /** Returns the members' port to which a listener leads; empty for a range. */
    OptionalInt target(Listener listener) {
        return listener.traffic() instanceof Traffic.Ports(var _, PortRange ports, OptionalInt memberPort)
                        && ports.first() == ports.last()
                ? OptionalInt.of(memberPort.orElse(commonPort))
                : OptionalInt.empty();
    }

    private SortedSet<Integer> targetsOf(List<Listener> listeners) {
        return listeners.stream()
                .filter(PortLayout::isTcp)
                .flatMap(listener -> target(listener).stream().boxed())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static boolean isTcp(Listener listener) {
        return listener.traffic().transport().equals(Optional.of(Protocol.TCP));
    }

    /** Returns true if a new listener gets a port pool, unless a pool has its target already. */
    boolean deservesPool(Listener listener, int portPools) {
        int target = target(listener).orElse(OWN_PORT);
        return isTcp(listener)
                && targets.contains(target)
                && target != OWN_PORT
                && target != commonPort
                && target != monitorPort()
                && portPools < PORT_POOLS_MAX;
    }

    /** Returns the source pool with the checks for the listeners that it serves. */
    Pool source(List<Listener> served) {
        return source.withFurtherPorts(furtherPorts(served, source.monitor()));
    }

    /** Returns a port pool with the settings of the source pool, and the checks for the listeners that it serves. */
    Pool portPool(Pool present, List<Listener> served, List<Listener> all) {
        SortedSet<Integer> own = targetsOf(served);
        int ownPort = present.follow().orElseThrow().port();
        int port = !onlyConnects(all) ? monitorPort() : own.isEmpty() ? ownPort : own.first();
        HealthMonitor monitor = hasPort(source.monitor()) && port != OWN_PORT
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
                        .filter(target -> target != OWN_PORT && !(target == port && connects(monitor)))
                        .toList())
                .build();
    }

    private List<Integer> furtherPorts(List<Listener> served, HealthMonitor monitor) {
        return targetsOf(served).stream()
                .filter(targets::contains)
                .filter(target -> target != OWN_PORT && !(target == monitorPort() && connects(monitor)))
                .toList();
    }

    private int monitorPort() {
        return source.monitor().port().orElse(commonPort);
    }

    /** Returns true if the monitor only connects to one of the service's ports, and so is no verdict on the others. */
    private boolean onlyConnects(List<Listener> listeners) {
        return source.monitor().check() instanceof MonitorCheck.Tcp
                && targetsOf(listeners).contains(monitorPort());
    }

    private static boolean hasPort(HealthMonitor monitor) {
        return !(monitor.check() instanceof MonitorCheck.Icmp || monitor.check() instanceof MonitorCheck.None);
    }

    /** Returns true if passing the monitor shows that its port accepts TCP connections. */
    private static boolean connects(HealthMonitor monitor) {
        return hasPort(monitor)
                && !(monitor.check() instanceof MonitorCheck.Udp || monitor.check() instanceof MonitorCheck.Dns);
    }
}
