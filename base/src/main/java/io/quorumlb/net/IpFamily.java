package io.quorumlb.net;

/** An IP address family. IPv4 sorts before IPv6. */
public enum IpFamily {
    /** IPv4, 32 bits. */
    IPV4,
    /** IPv6, 128 bits. */
    IPV6;

    /** Returns the usual spelling for messages: {@code IPv4} or {@code IPv6}. */
    public String label() {
        return this == IPV4 ? "IPv4" : "IPv6";
    }
}
