package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.nftables.GuardedInterfaces;
import io.quorumlb.linux.nftables.IngressGuard;

/**
 * Hides the frames of the userspace datapath's ports from the host's network stack, which would otherwise send resets
 * to clients.
 *
 * @param settings names the interfaces
 */
record UserspaceIngressGuard(NetworkSettings settings) {
    boolean isNeeded() {
        return settings.hostSeesFrames() && !settings.links().isEmpty();
    }

    boolean loaded() throws LinuxException {
        return !isNeeded() || GuardedInterfaces.read().containsAll(settings.physical());
    }

    void load() throws LinuxException {
        IngressGuard.load(settings.physical());
    }
}
