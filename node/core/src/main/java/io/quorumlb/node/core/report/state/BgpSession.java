package io.quorumlb.node.core.report.state;

/**
 * A BGP session between a node and a router.
 *
 * @param name the protocol's name in BIRD's configuration
 * @param established true in the state Established, the only one in which routes are exported
 * @param state BIRD's description of the state and of the last error
 */
public record BgpSession(String name, boolean established, String state) {}
