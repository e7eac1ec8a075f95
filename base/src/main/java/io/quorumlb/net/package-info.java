/** Addresses, ports and protocols, shared by the configuration and the data plane. */
@NullMarked
package io.quorumlb.net;

import org.jspecify.annotations.NullMarked;
