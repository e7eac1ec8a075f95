package io.quorumlb.ovs.sourcenat.log;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.sourcenat.log.LogRecord.End;
import io.quorumlb.ovs.sourcenat.log.LogRecord.Event;
import io.quorumlb.ovs.sourcenat.table.Fins;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state that the {@link ConnectionRecorder} keeps for an open connection. Times are those of the monotonic clock. */
final class LoggedConnection {
    private static final long NANOS_PER_MILLI = 1_000_000;

    final Tuple request;
    private final LoggedServices.Names names;
    long startedAt;

    /** Null until the source port has been looked up, which happens in the step that reads the first report. */
    @Nullable
    Tuple reply;

    /** The end that has sent the first FIN, if that is known. */
    Fins firstFin = Fins.NONE;

    /** Null while the connection is open. */
    @Nullable
    End end;

    /** The other nodes know the connection too. */
    boolean copied;

    /** This controller has written a record for it. */
    boolean written;

    /** The number of the latest listing at which the switch had it. */
    int listing;

    /** Tells it from other connections with the same ports: its first stamp, which all nodes know, or else its start. */
    private long origin;

    LoggedConnection(Tuple request, LoggedServices.Names names, long startedAt) {
        this.request = request;
        this.names = names;
        this.startedAt = startedAt;
        origin = startedAt;
    }

    Tuple reply() {
        return Objects.requireNonNull(reply);
    }

    End end() {
        return Objects.requireNonNull(end);
    }

    IpAddress source() {
        return reply().destination();
    }

    void onCopied(int stamp) {
        origin = copied ? origin : stamp;
        copied = true;
    }

    /** Continues a connection that was reported a second time, as after a duplicate SYN. */
    void inherit(LoggedConnection earlier) {
        startedAt = earlier.startedAt;
        copied = earlier.copied;
        written = earlier.written;
        origin = earlier.origin;
    }

    LogRecord record(Event event, long epochMillis, long now) {
        long id = mix(mix(mix(origin), request), reply());
        long duration = Math.max(0, now - startedAt) / NANOS_PER_MILLI;
        return new LogRecord.Connection(
                epochMillis, event, id, names, request, reply(), duration, Optional.ofNullable(end));
    }

    private static long mix(long hash, Tuple tuple) {
        long ports = (long) tuple.protocol() << 32 | (long) tuple.sourcePort() << 16 | tuple.destinationPort();
        return mix(mix(mix(hash ^ ports), tuple.source()), tuple.destination());
    }

    private static long mix(long hash, IpAddress address) {
        return address instanceof Ipv6Address ipv6
                ? mix(mix(hash ^ ipv6.high()) ^ ipv6.low())
                : mix(hash ^ ((Ipv4Address) address).bits());
    }

    private static long mix(long value) {
        long product = value * 0x9e3779b97f4a7c15L;
        return product ^ (product >>> 32);
    }
}
