package io.quorumlb.node.setup;

import io.quorumlb.linux.IngressGuard;
import io.quorumlb.linux.IngressGuards;
import io.quorumlb.linux.LinuxException;

/**
 * Hides the frames of the userspace datapath's ports from the host's network stack, which would otherwise send resets
 * to clients.
 *
 * @param settings names the interfaces
 */
record Guard(NetworkSettings settings) {
    boolean loaded() throws LinuxException {
        return !settings.kernelListens() || IngressGuards.read().containsAll(settings.physical());
    }

    void load() throws LinuxException {
        IngressGuard.load(settings.physical());
    }
}
