package io.quorumlb.service;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ListenerOrBuilder;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberOrBuilder;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The members' ports that a service's listeners and its check reach. A member keeps the port with which it was added,
 * because that is part of its key in the slot table. Users see the port that the member would have in a new service.
 *
 * @param own the service's listeners; they are sorted by port
 * @param others the separate listeners of its pool
 * @param keys the number of members by their stored port
 */
public record PoolPorts(Pool pool, List<Listener> own, List<Listener> others, SortedMap<Integer, Integer> keys) {
    public PoolPorts {
        own = own.stream().sorted(Comparator.comparingInt(Listener::getPort)).toList();
        others = List.copyOf(others);
    }

    /** Takes the stored port of each member. */
    public static PoolPorts of(Pool pool, List<Listener> own, List<Listener> others, Stream<Integer> ports) {
        SortedMap<Integer, Integer> keys = new TreeMap<>();
        ports.forEach(port -> keys.merge(port, 1, Integer::sum));
        return new PoolPorts(pool, own, others, keys);
    }

    /** Returns the stored port of most members; 0 without members. */
    public int key() {
        return keys.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(0);
    }

    /**
     * Returns true if the targets and the checked port describe the service completely. Otherwise the members' ports are
     * a choice of the user: they differ, or select only the check.
     */
    public boolean isUniform() {
        return hasOneKey() ? !keySelectsOnlyCheck() : hasStaticMembers() && !usesKeys();
    }

    private boolean hasStaticMembers() {
        return key() != 0
                && !own.isEmpty()
                && !pool.hasDns()
                && pool.getFollow().isEmpty();
    }

    boolean hasOneKey() {
        return keys.size() == 1 && hasStaticMembers();
    }

    private boolean keySelectsOnlyCheck() {
        return checksKeys() && !isTarget(key());
    }

    /** Returns true if one of the service's listeners has this {@link #target}. */
    public boolean isTarget(int port) {
        return own.stream().anyMatch(listener -> target(listener) == port);
    }

    /** Returns true if a separate listener takes its {@linkplain #defaultTarget target} from the service's ports. */
    public boolean definesTargets() {
        return isUniform()
                || (keys.size() <= 1
                        && own.stream().anyMatch(PoolPorts::isSinglePort)
                        && own.stream().noneMatch(PoolPorts::usesOwnPort));
    }

    /** Returns true if a listener or the check uses the members' stored ports. */
    public boolean usesKeys() {
        return checksKeys() || Stream.concat(own.stream(), others.stream()).anyMatch(PoolPorts::usesOwnPort);
    }

    private boolean checksKeys() {
        return hasPort(pool.getMonitor()) && pool.getMonitor().getPort() == 0;
    }

    /** Returns the port that the members of a uniform service show: the target of its lowest port. */
    public int shownPort() {
        return target(own.getFirst());
    }

    /** Returns true if some member's stored port is only left from earlier edits. */
    public boolean hasLeftoverKeys() {
        return isUniform() && (keys.size() > 1 || key() != shownPort());
    }

    /** Returns the target of a single port, the first port of a range, or for all ports the checked one. */
    public int target(ListenerOrBuilder listener) {
        if (isSinglePort(listener)) {
            return listener.getMemberPort() == 0 ? key() : listener.getMemberPort();
        }
        return listener.getPort() == 0 ? checked() : listener.getPort();
    }

    /** Returns the port of the check. */
    public int checked() {
        return pool.getMonitor().getPort() == 0 ? key() : pool.getMonitor().getPort();
    }

    /** Returns true if a check on either port has the same effect, because both are among the ports that get a connect. */
    boolean checksAlike(int one, int other) {
        return one == other
                || (onlyConnects(pool.getMonitor())
                        && pool.getService().getCheckPorts()
                        && isTcpTarget(one)
                        && isTcpTarget(other));
    }

    private boolean isTcpTarget(int port) {
        return own.stream()
                .anyMatch(listener -> isSinglePort(listener)
                        && listener.getProtocol() != Protocol.PROTOCOL_UDP
                        && target(listener) == port);
    }

    /** Returns true if every port of the service is a single one, with the same target. */
    public boolean hasOneTarget() {
        return own.stream().allMatch(listener -> isSinglePort(listener) && target(listener) == shownPort());
    }

    /**
     * Returns the target of a separate listener that names none: that of the service's port with the same number, or else
     * the service's only target, or else its own number. It is empty if the service has one untranslated port, because
     * either of the last two may be meant.
     */
    public OptionalInt defaultTarget(int port) {
        OptionalInt same = own.stream()
                .filter(listener -> isSinglePort(listener) && listener.getPort() == port)
                .mapToInt(this::target)
                .findFirst();
        if (same.isPresent() || !hasOneTarget()) {
            return OptionalInt.of(same.orElse(port));
        }
        return own.stream().allMatch(listener -> listener.getPort() == shownPort())
                ? OptionalInt.empty()
                : OptionalInt.of(shownPort());
    }

    /** Returns a member as users see it. */
    public Member show(Member member) {
        return hasLeftoverKeys() ? withPort(member, shownPort()) : member;
    }

    /** Returns a listener that names its target, unless the members' shown port is that target and its default. */
    public Listener show(Listener listener) {
        if (!isUniform() || !usesOwnPort(listener)) {
            return listener;
        }
        boolean implied =
                !hasLeftoverKeys() && defaultTarget(listener.getPort()).equals(OptionalInt.of(key()));
        return implied ? listener : listener.toBuilder().setMemberPort(key()).build();
    }

    /** Returns the pool with the port of its check as users see it. */
    public Pool showPool() {
        return hasLeftoverKeys() || (isUniform() && checked() != key()) ? withShownCheck() : pool;
    }

    /** Returns the pool with the port of its check for members that have the shown port. */
    Pool withShownCheck() {
        if (!hasPort(pool.getMonitor())) {
            return pool;
        }
        return withCheckedPort(pool, checksAlike(checked(), shownPort()) ? 0 : checked());
    }

    /** Returns a pool whose check has another port, or the members' own for 0. */
    public static Pool withCheckedPort(Pool pool, int port) {
        return port == pool.getMonitor().getPort()
                ? pool
                : pool.toBuilder()
                        .setMonitor(pool.getMonitor().toBuilder().setPort(port))
                        .build();
    }

    /** Returns false for a check of the host, and without a check. */
    public static boolean hasPort(HealthMonitor monitor) {
        return monitor.getType() != MonitorType.MONITOR_TYPE_ICMP && monitor.getType() != MonitorType.MONITOR_TYPE_NONE;
    }

    /** Returns true for a check that every open TCP port passes. */
    static boolean onlyConnects(HealthMonitor monitor) {
        return monitor.getType() == MonitorType.MONITOR_TYPE_TCP && monitor.getStepsCount() == 0;
    }

    /** Returns false for a range or all ports, which are not translated. */
    public static boolean isSinglePort(ListenerOrBuilder listener) {
        return listener.getPort() != 0 && listener.getPortLast() <= listener.getPort();
    }

    /** Returns true if a listener leads to each member's own port. */
    public static boolean usesOwnPort(ListenerOrBuilder listener) {
        return isSinglePort(listener) && listener.getMemberPort() == 0;
    }

    /** Returns 0 without a port, and for an invalid address, which the cluster reports later with its field. */
    public static int port(MemberOrBuilder member) {
        try {
            return HostAndPort.parse(member.getAddress()).port();
        } catch (IllegalArgumentException _) {
            return 0;
        }
    }

    /** Returns the port that all members have; 0 if there is none. */
    public static int commonPort(List<Member> members) {
        List<Integer> ports = members.stream().map(PoolPorts::port).distinct().toList();
        return ports.size() == 1 ? ports.getFirst() : 0;
    }

    /** Returns a member with another port, or with none for 0. */
    public static Member withPort(Member member, int port) {
        String host = HostAndPort.parse(member.getAddress()).host();
        return member.toBuilder()
                .setAddress(port == 0 ? host : new HostAndPort(host, port).toString())
                .build();
    }
}
