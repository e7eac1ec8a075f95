package io.quorumlb.node.access;

import io.quorumlb.consensus.model.PeerTls;
import java.nio.file.Path;

/**
 * What a node and its peers know each other by.
 *
 * @param certificate the node's own, PEM, its chain behind it: CN is its id, one OU is {@code quorumlb-node}
 * @param key of the certificate, PEM (PKCS #8)
 * @param ca certificates that sign those of nodes, PEM
 * @param tls how far the node has changed over; not {@link PeerTls#OFF}
 */
public record PeerSettings(Path certificate, Path key, Path ca, PeerTls tls) {}
