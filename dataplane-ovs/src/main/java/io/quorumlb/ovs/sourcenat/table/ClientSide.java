package io.quorumlb.ovs.sourcenat.table;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLIENT_FIN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COUNTED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.MEMBER_FIN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.REPORTING;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.RESET;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout;
import java.util.Optional;

/**
 * The client-side conntrack entry of a source NAT connection, which holds all of its state but the source port.
 *
 * @param request from the client to the VIP
 * @param translated from the client to the member. Its source port differs from the client's if another of the client's
 *     connections reaches the same member port
 * @param mark see {@link ClientSideLayout}
 * @param stamp the time of the first copy, in eighths of a second; valid with {@link ClientSideLayout#COPIED}. It tells
 *     a connection from an earlier one with the same ports
 * @param sender the MAC address from which the requests arrive
 * @param port the OpenFlow port on which they arrive
 * @param established false during the TCP handshake
 * @param secondsLeft the time until the entry expires
 */
public record ClientSide(
        Tuple request,
        Tuple translated,
        int mark,
        int stamp,
        MacAddress sender,
        int port,
        boolean established,
        int secondsLeft) {
    private static final long MAC_BITS = (1L << 48) - 1;

    /** Returns the entry's connection; empty if source NAT has not created it. */
    static Optional<ClientSide> of(ConntrackEntry entry) {
        if ((entry.mark() & KNOWN) == 0) {
            return Optional.empty();
        }
        // The marks overrule the state, in which Linux takes a retransmitted FIN for the second one, and believes the
        // reset that responds to a probe.
        boolean copied = (entry.mark() & COPIED) != 0;
        boolean marksFins = (entry.mark() & REPORTING) != 0;
        int closed = ((entry.mark() & CLOSED) != 0 ? marksFins || copied : marksFins && copied) ? 0 : CLOSED;
        int fins = switch (entry.tcp()) {
            case UNKNOWN, HANDSHAKE, ANSWERED, ESTABLISHED -> 0;
            case ORIGINAL_CLOSED -> marksFins ? 0 : CLIENT_FIN;
            case REPLY_CLOSED -> marksFins ? 0 : MEMBER_FIN;
            // A duplicate SYN between the two FINs has cleared the mark of the first.
            case CLOSED_AFTER_REPLY -> (entry.mark() & CLIENT_FIN) != 0 ? CLOSED : closed;
            case CLOSED -> closed;
        };
        return Optional.of(of(
                Tuples.of(entry.original()),
                Tuples.of(entry.reply().reversed()),
                entry.mark() | fins,
                entry.labelHigh(),
                entry.labelLow(),
                entry.tcp() != TcpState.HANDSHAKE && entry.tcp() != TcpState.ANSWERED,
                entry.secondsLeft()));
    }

    static ClientSide of(
            Tuple request,
            Tuple translated,
            int mark,
            long labelHigh,
            long labelLow,
            boolean established,
            int secondsLeft) {
        return new ClientSide(
                request,
                translated,
                mark,
                (int) (labelLow >>> ClientSideLayout.LABEL_STAMP),
                new MacAddress(labelHigh & MAC_BITS),
                (int) labelLow,
                established,
                secondsLeft);
    }

    public int member() {
        return mark & (int) ConntrackMark.MEMBER;
    }

    public ConnectionState state() {
        return ConnectionState.of((mark & COPIED) != 0, established, fins());
    }

    /** Returns true if a reset in this switch has closed the connection. */
    public boolean wasReset() {
        return is(CLOSED | RESET);
    }

    public Fins fins() {
        return Fins.of(mark);
    }

    /** Returns true if the mark has all the bits. {@link #state} interprets those of the stamp and the FINs. */
    public boolean is(int bits) {
        return (mark & bits) == bits;
    }

    public boolean isTcp() {
        return request.protocol() == Tuple.TCP;
    }

    long labelHigh() {
        return sender.value();
    }

    long labelLow() {
        return (long) stamp << ClientSideLayout.LABEL_STAMP | Integer.toUnsignedLong(port);
    }

    public ClientSide marked(int set, int clear) {
        return new ClientSide(
                request, translated, (mark & ~clear) | set, stamp, sender, port, established, secondsLeft);
    }

    /** Returns the connection with further FINs. */
    public ClientSide with(Fins more) {
        boolean addsClient = more.contains(Fins.CLIENT) && !fins().contains(Fins.CLIENT);
        return marked(more.bits(), addsClient ? COUNTED : 0);
    }

    /** Returns the connection with its stamp, which it gets only once. */
    public ClientSide stamped(int time) {
        assert state().awaitsStamp() : this;
        return new ClientSide(request, translated, mark | COPIED, time, sender, port, established, secondsLeft);
    }

    public ClientSide sentBy(MacAddress address, int ingress) {
        return new ClientSide(request, translated, mark, stamp, address, ingress, established, secondsLeft);
    }

    public ClientSide expiringIn(int seconds) {
        return new ClientSide(request, translated, mark, stamp, sender, port, established, seconds);
    }

    public ClientSide translatedTo(Tuple other) {
        return new ClientSide(request, other, mark, stamp, sender, port, established, secondsLeft);
    }
}
