package io.quorumlb.maglev;

/** The packet fields that determine a slot. */
public enum HashFields {
    /** Addresses, protocol and ports: each connection is hashed separately. */
    FIVE_TUPLE,
    /** The source address alone: all connections of a client go to one member. */
    SOURCE_ADDRESS,
    /** Both addresses: fragments and protocols without ports stay together. */
    ADDRESSES
}
