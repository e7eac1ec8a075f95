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
     * TCP: anchors, and SYNs lose their timestamps. Linux then evicts a closed connection's entry by the same test that lets
     * the member leave TIME_WAIT, a higher sequence number.
     */
    NO_TIMESTAMPS,
    /** DNS and NTP: a flow expires {@link ShortZoneFlows#TIMEOUT} after its last packet, and is never copied. */
    SHORT_TIMEOUT
}
