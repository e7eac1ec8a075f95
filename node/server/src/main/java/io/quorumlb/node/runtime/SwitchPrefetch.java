package io.quorumlb.node.runtime;

import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsDatapath;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dumps the switch and measures its hash fingerprint while the rest of the node starts. The loop's first read then only
 * checks that the dump is still valid, and its first fingerprint is ready.
 */
final class SwitchPrefetch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("node");

    private final Thread thread;

    SwitchPrefetch(OvsDatapath datapath, NodeSettings settings) {
        thread = Thread.ofPlatform().daemon().name("switch-prefetch").start(() -> prefetch(datapath, settings));
    }

    private static void prefetch(OvsDatapath datapath, NodeSettings settings) {
        try {
            var request = HashFingerprint.request(0, settings, dump(datapath));
            if (request.isPresent()) {
                datapath.prefetchFingerprint(
                        request.get().source(), request.get().destination());
            }
        } catch (DatapathException | RuntimeException e) {
            LOG.debug("cannot read the switch yet; the loop repeats the call and reports its failure", e);
        }
    }

    /** The switch drops a connection whose handshake takes a second, as the first one can on a busy host. */
    private static SwitchSnapshot dump(OvsDatapath datapath) throws DatapathException {
        try {
            return datapath.readBack();
        } catch (DatapathException _) {
            return datapath.readBack();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
