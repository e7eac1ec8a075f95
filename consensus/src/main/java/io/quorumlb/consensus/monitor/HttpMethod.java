package io.quorumlb.consensus.monitor;

/** The HTTP methods that a probe may use. */
public enum HttpMethod {
    GET,
    HEAD,
    OPTIONS,
    POST
}
