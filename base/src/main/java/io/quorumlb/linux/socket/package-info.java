/** Packet sockets and raw ICMP sockets. */
@NullMarked
package io.quorumlb.linux.socket;

import org.jspecify.annotations.NullMarked;
