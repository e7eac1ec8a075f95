package io.quorumlb.ovs.install;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.openflow.OpenFlowConnection;
import java.util.Optional;

/**
 * A fingerprint that was measured before the first request for one. It is valid while the connection that was open
 * before the measurement stays open, because the switch is then the same process with the same bridge. Thread-safe.
 */
final class PrefetchedFingerprint {
    private Optional<Result> result = Optional.empty();
    private boolean requested;

    private record Result(
            OpenFlowConnection connection, MacAddress source, MacAddress destination, Fingerprint fingerprint) {}

    interface Measurement {
        Fingerprint run() throws DatapathException;
    }

    /** Runs the measurement and keeps a complete result, unless the first request has come already. */
    synchronized void measure(
            OpenFlowConnection connection, MacAddress source, MacAddress destination, Measurement measurement)
            throws DatapathException {
        if (!requested) {
            result = Optional.of(measurement.run())
                    .filter(Fingerprint::isComplete)
                    .map(fingerprint -> new Result(connection, source, destination, fingerprint));
        }
    }

    /** Returns the result if it is valid for these addresses, and only once. Waits for a running measurement. */
    synchronized Optional<Fingerprint> take(MacAddress source, MacAddress destination) {
        Optional<Fingerprint> valid = result.filter(known -> known.connection().isOpen()
                        && known.source().equals(source)
                        && known.destination().equals(destination))
                .map(Result::fingerprint);
        requested = true;
        result = Optional.empty();
        return valid;
    }
}
