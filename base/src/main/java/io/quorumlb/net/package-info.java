/** Addresses, ports and protocols, as both the configuration and the switch have them. */
@NullMarked
package io.quorumlb.net;

import org.jspecify.annotations.NullMarked;
