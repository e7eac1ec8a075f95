package io.quorumlb.ovs.pipeline.intent;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.MacAddress;
import java.util.Optional;

/**
 * A route of the host that replies to clients follow.
 *
 * @param port the OpenFlow port of the route's link
 * @param prefix the clients' network
 * @param router the MAC address of the route's gateway; empty if it is unresolved or the clients are on the link
 */
public record ClientRoute(int port, InterfacePrefix prefix, Optional<MacAddress> router) {}
