/** Netlink sockets, requests, dumps and attributes. */
@NullMarked
package io.quorumlb.linux.netlink;

import org.jspecify.annotations.NullMarked;
