package io.quorumlb.linux.network;

import io.quorumlb.linux.LinuxException;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The offloads that must be off where a userspace datapath handles an interface's frames. The receive offloads coalesce
 * TCP segments into frames longer than the MTU, which Open vSwitch drops.
 */
public enum Offload {
    /** The interface computes the checksums of outgoing packets. */
    TX_CHECKSUMS("tx-checksumming"),
    /** Generic receive offload, done by the kernel. */
    GRO("rx-gro"),
    /** Large receive offload, done by the NIC. */
    LRO("rx-lro"),
    /** GRO done by the NIC, or by the hypervisor for virtio-net. Turning off {@link #GRO} does not turn this off. */
    GRO_HW("rx-gro-hw");

    /** The state of an offload on one interface. */
    public enum State {
        OFF,
        ON,
        /** On, and the driver does not offer or did not follow a request to turn it off. */
        FIXED_ON
    }

    private final String feature;

    Offload(String feature) {
        this.feature = feature;
    }

    /**
     * Returns the receive offloads that are active on an interface; empty if all are off.
     *
     * @throws LinuxException if there is no such interface
     */
    public static SortedMap<Offload, State> activeOnReceive(String name) throws LinuxException {
        return activeOnReceive(Ethtool.features(name));
    }

    /** Selects the active receive offloads from an interface's features. */
    static SortedMap<Offload, State> activeOnReceive(SortedMap<String, State> features) {
        SortedMap<Offload, State> active = new TreeMap<>();
        for (Offload offload : values()) {
            State state = features.getOrDefault(offload.feature, State.OFF);
            if (offload != TX_CHECKSUMS && state != State.OFF) {
                active.put(offload, state);
            }
        }
        return Collections.unmodifiableSortedMap(active);
    }

    /** Returns the names that {@code ethtool -K} takes for the offloads, separated by commas. */
    public static String names(Collection<Offload> offloads) {
        return offloads.stream().map(offload -> offload.feature).collect(Collectors.joining(", "));
    }

    /**
     * Returns true if this offload is active.
     *
     * @throws LinuxException if there is no such interface
     */
    public boolean on(String name) throws LinuxException {
        return this == TX_CHECKSUMS
                ? Ethtool.txChecksums(name)
                : activeOnReceive(name).containsKey(this);
    }

    /**
     * Turns this offload on or off. A receive offload that is fixed keeps its state without an error.
     *
     * @throws LinuxException if there is no such interface, or the process lacks {@code CAP_NET_ADMIN}
     */
    public void set(String name, boolean on) throws LinuxException {
        if (this == TX_CHECKSUMS) {
            Ethtool.setTxChecksums(name, on);
        } else {
            Ethtool.setFeature(name, feature, on);
        }
    }
}
