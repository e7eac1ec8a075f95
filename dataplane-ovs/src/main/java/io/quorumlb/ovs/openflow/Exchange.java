package io.quorumlb.ovs.openflow;

/** A group of requests whose replies are awaited together. The connection's event loop delivers the replies. */
sealed interface Exchange
        permits QueryExchange, ReadExchange, MeterExchange, BarrierExchange, BundleExchange, PacketExchange {
    /** Returns whether a reply with this xid belongs to the exchange. */
    boolean owns(int xid);

    /**
     * Handles a reply.
     *
     * @throws MalformedMessageException if it is not a valid reply to these requests
     */
    void receive(Message message);

    /** Fails the exchange because the connection is broken. */
    void fail(OpenFlowException cause);

    static MalformedMessageException unexpected(Message message) {
        return new MalformedMessageException("unexpected reply to xid " + Integer.toUnsignedString(message.xid()) + ": "
                + message.getClass().getSimpleName());
    }

    static OpenFlowException rejected(String description, Message.Failure failure) {
        return new OpenFlowException(
                OpenFlowException.Kind.REFUSED, "the switch rejected " + description + ": " + ErrorNames.of(failure));
    }
}
