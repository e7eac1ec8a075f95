package io.quorumlb.ovs.pipeline.sourcenat;

/** The ways in which a listener on the kernel datapath makes its members' source ports last. */
public enum PortReuse {
    /**
     * TCP: a client that reuses its port gets the same source port again. Linux would otherwise free the previous one at
     * once, and give it to another client while the member has it in TIME_WAIT. Each SYN therefore first commits an
     * <em>anchor</em>, an entry to port 0 that inherits the previous source port and passes it on.
     */
    ANCHORS,
    /**
     * TCP: anchors, and a repeated SYN loses its timestamp. Linux evicts a closed connection's entry for a SYN with a higher
     * sequence number. A member that has the port in TIME_WAIT applies the same test, but also rejects an older timestamp.
     */
    RETRY_WITHOUT_TIMESTAMP,
    /** DNS and NTP: a flow expires {@link ShortZoneFlows#TIMEOUT} after its last packet, and is never copied. */
    SHORT_TIMEOUT
}
