/**
 * Linux system calls through the foreign function API: netlink, packet sockets, ethtool, clocks and systemd
 * notification.
 */
@NullMarked
package io.quorumlb.linux;

import org.jspecify.annotations.NullMarked;
