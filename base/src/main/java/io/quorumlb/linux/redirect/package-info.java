/** Redirects VIP traffic from a shared interface to the switch, with tc filters and a veth pair. */
@NullMarked
package io.quorumlb.linux.redirect;

import org.jspecify.annotations.NullMarked;
