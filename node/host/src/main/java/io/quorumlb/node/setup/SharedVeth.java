package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.Offload;

/**
 * The veth pair of a shared link. The userspace datapath needs complete frames, so TX checksum offload is off on the
 * host end. The kernel then segments coalesced frames and fills in checksums there, and the host's own interface keeps
 * its offloads.
 */
record SharedVeth(NetworkSettings settings, SharedLink link) {
    /** Describes the difference from the desired state; empty if there is none. */
    String drift() throws LinuxException {
        String drift = link.device().veth().drift();
        return drift.isEmpty() && settings.hostSeesFrames() && Offload.TX_CHECKSUMS.on(link.hostEnd())
                ? "%s has TX checksum offload on".formatted(link.hostEnd())
                : drift;
    }

    /** Restores the desired state. */
    void repair() throws LinuxException {
        link.device().repairVeth();
        if (settings.hostSeesFrames()) {
            Offload.TX_CHECKSUMS.set(link.hostEnd(), false);
        }
    }
}
