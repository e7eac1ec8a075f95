package io.quorumlb.ovs.openflow;

import io.quorumlb.net.MacAddress;

/**
 * An entry of the switch's port dump.
 *
 * @param number port number, unsigned 32 bits
 * @param name interface name, at most 15 characters
 * @param mac MAC address of the port
 */
public record PortDescription(int number, String name, MacAddress mac) {}
