package io.quorumlb.node.setup;

import io.quorumlb.linux.IngressGuard;
import io.quorumlb.linux.IngressGuards;
import io.quorumlb.linux.LinuxException;

/**
 * Keeps the machine's own network stack from hearing what a switch in user space is told: it would answer clients with resets.
 *
 * @param settings whose interfaces
 */
record Guard(NetworkSettings settings) {
    boolean loaded() throws LinuxException {
        return !settings.kernelListens() || IngressGuards.read().containsAll(settings.physical());
    }

    void load() throws LinuxException {
        IngressGuard.load(settings.physical());
    }
}
