/** OVSDB clients (RFC 7047): a monitor for the bridge and its ports, and an editor for host setup. */
@NullMarked
package io.quorumlb.ovs.ovsdb;

import org.jspecify.annotations.NullMarked;
