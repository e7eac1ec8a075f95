package io.quorumlb.ovs.flow;

import io.quorumlb.net.MacAddress;

/**
 * A port of the bridge.
 *
 * @param number OpenFlow port number, unsigned 32 bits; the bridge's local port is 0xfffffffe
 * @param name interface name
 * @param mac MAC address of the port
 */
public record SwitchPort(int number, String name, MacAddress mac) {}
