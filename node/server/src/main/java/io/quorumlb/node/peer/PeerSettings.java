package io.quorumlb.node.peer;

import io.quorumlb.consensus.model.PeerTls;
import java.nio.file.Path;

/**
 * The settings of mutual TLS between nodes.
 *
 * @param certificate the node's certificate followed by its chain, PEM; CN is the node ID and one OU is {@code
 *     quorumlb-node}
 * @param key the private key, PEM
 * @param ca the CAs that sign node certificates, PEM
 * @param tls the stage of the migration to TLS; not {@link PeerTls#OFF}
 */
public record PeerSettings(Path certificate, Path key, Path ca, PeerTls tls) {}
