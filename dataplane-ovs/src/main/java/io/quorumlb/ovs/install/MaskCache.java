package io.quorumlb.ovs.install;

import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel datapath's cache of the megaflow mask that each connection has last matched. A packet that misses it tries the
 * masks in turn, for about 800 instructions each. A source NAT connection needs four entries, and Linux has only 256.
 */
final class MaskCache {
    private static final Logger LOG = LoggerFactory.getLogger(MaskCache.class);
    private static final String DATAPATH = "system@ovs-system";
    private static final String DEFAULT = "masks-cache: size:256";

    /** The most that Linux allows: 32 KiB per CPU. */
    private static final int ENTRIES = 4096;

    private MaskCache() {}

    /** Enlarges the cache only if it still has the default size. All bridges of the kernel datapath share it. */
    static void enlarge(OvsBridge bridge) {
        try (var control = UnixControl.open(bridge.controlSocket(), bridge.timeout())) {
            if (control.call("dpctl/cache-get-size", DATAPATH)
                    .lines()
                    .map(String::strip)
                    .anyMatch(DEFAULT::equals)) {
                var _ = control.call("dpctl/cache-set-size", DATAPATH, "masks-cache", Integer.toString(ENTRIES));
            }
        } catch (UnixControlException failed) {
            // Linux before 5.9 has a fixed size.
            LOG.debug("cannot enlarge the mask cache: {}", failed.getMessage());
        }
    }
}
