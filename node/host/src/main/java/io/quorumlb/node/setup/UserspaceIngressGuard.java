package io.quorumlb.node.setup;

import io.quorumlb.linux.GuardedInterfaces;
import io.quorumlb.linux.IngressGuard;
import io.quorumlb.linux.LinuxException;

/**
 * Hides the frames of the userspace datapath's ports from the host's network stack, which would otherwise send resets
 * to clients.
 *
 * @param settings names the interfaces
 */
record UserspaceIngressGuard(NetworkSettings settings) {
    boolean loaded() throws LinuxException {
        return !settings.hostSeesFrames()
                || settings.links().isEmpty()
                || GuardedInterfaces.read().containsAll(settings.physical());
    }

    void load() throws LinuxException {
        IngressGuard.load(settings.physical());
    }
}
