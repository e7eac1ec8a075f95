package io.quorumlb.node.access;

import java.nio.file.Path;
import java.util.Optional;

/** The access mode of a node's API. */
public sealed interface AccessSettings {
    /** The default: loopback only, without TLS or authentication. */
    record Loopback() implements AccessSettings {}

    /** Explicitly open: all addresses, without TLS or authentication. */
    record Open() implements AccessSettings {}

    /**
     * TLS with authentication.
     *
     * @param certificate the node's certificate followed by its chain, PEM
     * @param key the private key, PEM
     * @param clientCa the CAs that sign client certificates, PEM
     * @param tokens the token file; without it no token is accepted
     */
    record Secured(Path certificate, Path key, Path clientCa, Optional<Path> tokens) implements AccessSettings {}
}
