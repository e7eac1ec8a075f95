package io.quorumlb.node.core.network.state;

/**
 * The node's connection to one network.
 *
 * @param port the name of the switch port that faces the network
 * @param interfaceName the name of the internal port that has the node's local address on that network
 */
public record Attachment(String port, String interfaceName) {}
