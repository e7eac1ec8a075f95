package io.quorumlb.linux.network;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Poller;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Reports which parts of the kernel's network state have changed for some interfaces, from netlink notifications. It
 * has no thread: the notifications wait in their sockets until the owner calls {@link #take}, so no rate of changes can
 * make the owner read the kernel more often than it asks. Thread-safe.
 *
 * <p>In doubt a part counts as changed: at the first call, after lost notifications, while the subscription fails, and
 * every {@link #SAFETY_PERIOD}.
 */
public final class NetworkChanges implements AutoCloseable {
    /** Bounds the age of the few facts that change without a notification. */
    public static final Duration SAFETY_PERIOD = Duration.ofSeconds(30);

    private static final int RTNLGRP_LINK = 1;
    private static final int RTNLGRP_NEIGH = 3;
    private static final int RTNLGRP_TC = 4;
    private static final int RTNLGRP_IPV4_IFADDR = 5;
    private static final int RTNLGRP_IPV4_ROUTE = 7;
    private static final int RTNLGRP_IPV4_RULE = 8;
    private static final int RTNLGRP_IPV6_IFADDR = 9;
    private static final int RTNLGRP_IPV6_ROUTE = 11;
    private static final int RTNLGRP_IPV6_RULE = 19;
    private static final int RTNLGRP_NEXTHOP = 32;

    private static final int RTM_NEWROUTE = 24;
    private static final int RTM_DELROUTE = 25;
    private static final int RTM_NEWACTION = 48;
    private static final int FLAGS_AT = 6;
    private static final int SEQUENCE_AT = 8;
    /** The position of the interface index in ifinfomsg, ifaddrmsg, ndmsg and tcmsg. */
    private static final int INDEX_AT = Netlink.HEADER_BYTES + 4;

    private static final int ADDRESS_SCOPE_AT = Netlink.HEADER_BYTES + 3;
    private static final byte RT_SCOPE_LINK = (byte) 253;
    private static final int IFINFOMSG_BYTES = 16;
    private static final int IFLA_IFNAME = 3;
    private static final int RTMSG_BYTES = 12;
    private static final int RTA_OIF = 4;
    private static final int TCM_IFINDEX_MAGIC_BLOCK = -1;
    private static final int NFPROTO_NETDEV = 5;

    /** A part of the kernel's network state. */
    public enum Part {
        /**
         * The existence, flags, offloads and addresses of the interfaces. Such a change implies all other parts, because
         * the kernel removes dependent routes and hooks without notifications.
         */
        INTERFACES,
        /** The addresses of all of the host's interfaces, except IPv6 link-local ones. */
        HOST_ADDRESSES,
        /** The routes through the interfaces, and the routing rules. */
        ROUTES,
        /** The neighbours on the interfaces. */
        NEIGHBOURS,
        /** The qdiscs and tc filters of the interfaces. */
        FILTERS,
        /** The nftables tables of the netdev family, which has the ingress and egress hooks. */
        INGRESS_RULES
    }

    private final Set<Part> parts = EnumSet.of(Part.INTERFACES);
    private final LongSupplier nanoTime;
    /** One socket per part, so that an overflow makes only that part count as changed. */
    private final Map<Part, ChangeSubscription> subscriptions = new EnumMap<>(Part.class);

    private final Set<Part> pending = EnumSet.allOf(Part.class);
    private final Set<Integer> indexes = new HashSet<>();
    private Set<String> names;
    private long nextSafetyRead;
    private boolean closed;

    /**
     * Creates the tracker. It subscribes at the first call of {@link #take}, in that thread's network namespace.
     *
     * @param interfaces the interfaces' names; they need not exist
     * @param parts the parts to report besides {@link Part#INTERFACES}
     */
    public NetworkChanges(Collection<String> interfaces, Set<Part> parts, LongSupplier nanoTime) {
        this.names = Set.copyOf(interfaces);
        this.parts.addAll(parts);
        this.nanoTime = nanoTime;
        this.nextSafetyRead = nanoTime.getAsLong();
    }

    /** Replaces the interfaces. */
    public synchronized void follow(Collection<String> interfaces) {
        Set<String> before = names;
        names = Set.copyOf(interfaces);
        if (!names.equals(before)) {
            pending.add(Part.INTERFACES);
        }
    }

    /** Makes the next {@link #take} report a part, for example because reading or repairing it has failed. */
    public synchronized void mark(Part part) {
        pending.add(part);
    }

    /** Returns the parts that have changed since the last call. The caller reads them afterwards. Does not block. */
    public synchronized Set<Part> take() {
        Set<Part> changed = EnumSet.copyOf(pending);
        pending.clear();
        for (Part part : parts) {
            if (part != Part.HOST_ADDRESSES && !drain(part, changed)) {
                changed.add(part);
            }
        }
        long now = nanoTime.getAsLong();
        if (changed.contains(Part.INTERFACES) || now - nextSafetyRead >= 0) {
            nextSafetyRead = now + SAFETY_PERIOD.toNanos();
            changed.addAll(parts);
            findIndexes();
        }
        changed.retainAll(parts);
        return changed;
    }

    /**
     * Waits for any notification, relevant or not, or for the timeout. Only the thread that calls {@link #take} may wait.
     */
    public void await(Duration timeout) {
        List<ChangeSubscription> sockets;
        synchronized (this) {
            sockets = List.copyOf(subscriptions.values());
        }
        try {
            Poller.await(sockets, timeout);
        } catch (LinuxException _) {
            LockSupport.parkNanos(timeout.toNanos());
        }
    }

    /** Adds the changes in a part's notifications to the set. Returns false if they may be incomplete. */
    private boolean drain(Part part, Set<Part> changed) {
        ChangeSubscription subscription = subscriptions.get(part);
        try {
            if (subscription != null) {
                return subscription.drain(message -> classify(part, message, changed));
            }
            if (!closed) {
                subscriptions.put(part, subscribe(part));
            }
        } catch (LinuxException _) {
            // The owner polls until a later call subscribes, and its own reads report a lasting error.
            unsubscribe(part);
        }
        return false;
    }

    private static ChangeSubscription subscribe(Part part) throws LinuxException {
        return switch (part) {
            case INTERFACES, HOST_ADDRESSES ->
                ChangeSubscription.toRouting(RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR);
            case ROUTES ->
                ChangeSubscription.toRouting(
                        RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV6_ROUTE, RTNLGRP_NEXTHOP, RTNLGRP_IPV4_RULE, RTNLGRP_IPV6_RULE);
            case NEIGHBOURS -> ChangeSubscription.toRouting(RTNLGRP_NEIGH);
            case FILTERS -> ChangeSubscription.toRouting(RTNLGRP_TC);
            case INGRESS_RULES -> ChangeSubscription.toRuleset();
        };
    }

    private void classify(Part source, MemorySegment message, Set<Part> changed) {
        if (message.byteSize() < INDEX_AT + Integer.BYTES) {
            return;
        }
        int type = message.get(JAVA_SHORT_UNALIGNED, Netlink.TYPE_AT);
        int family = message.get(JAVA_BYTE, Netlink.HEADER_BYTES);
        int index = message.get(JAVA_INT_UNALIGNED, INDEX_AT);
        boolean address = source == Part.INTERFACES && (type == Netlink.RTM_NEWADDR || type == Netlink.RTM_DELADDR);
        boolean relevant = switch (source) {
            case INTERFACES, HOST_ADDRESSES ->
                indexes.contains(index)
                        || (!address
                                && names.contains(NetlinkAttributes.of(message, IFINFOMSG_BYTES)
                                        .text(IFLA_IFNAME)));
            case ROUTES -> (type != RTM_NEWROUTE && type != RTM_DELROUTE) || mayUseInterfaces(message);
            case NEIGHBOURS -> indexes.contains(index);
            // Actions and shared blocks name no interface.
            case FILTERS ->
                message.get(JAVA_INT_UNALIGNED, SEQUENCE_AT) != NetlinkBatch.VERIFIED_SEQUENCE
                        && (type >= RTM_NEWACTION || index == TCM_IFINDEX_MAGIC_BLOCK || indexes.contains(index));
            case INGRESS_RULES -> family == NFPROTO_NETDEV;
        };
        if (relevant) {
            changed.add(source);
            if (source == Part.INTERFACES) {
                // The kernel notifies before it removes what depended on an address or a link, so read twice.
                pending.add(source);
            }
        } else if (address
                && (family != Netlink.AF_INET6 || message.get(JAVA_BYTE, ADDRESS_SCOPE_AT) != RT_SCOPE_LINK)) {
            changed.add(Part.HOST_ADDRESSES);
        }
    }

    /** A multipath route names no single interface, and a replacement does not name the replaced route's. */
    private boolean mayUseInterfaces(MemorySegment route) {
        int index = NetlinkAttributes.of(route, RTMSG_BYTES).number(RTA_OIF);
        return index == 0
                || indexes.contains(index)
                || (route.get(JAVA_SHORT_UNALIGNED, FLAGS_AT) & NetlinkBatch.NLM_F_REPLACE) != 0;
    }

    private void findIndexes() {
        indexes.clear();
        for (String name : names) {
            try {
                indexes.add(NetworkInterfaces.index(name));
            } catch (LinuxException failed) {
                if (!failed.noInterface()) {
                    pending.add(Part.INTERFACES);
                }
            }
        }
    }

    private void unsubscribe(Part part) {
        try (ChangeSubscription _ = subscriptions.remove(part)) {
            pending.add(part);
        } catch (LinuxException _) {
            // A failed close cannot be handled.
        }
    }

    /** Closes the sockets. Later calls report everything as changed. */
    @Override
    public synchronized void close() {
        closed = true;
        parts.forEach(this::unsubscribe);
    }
}
