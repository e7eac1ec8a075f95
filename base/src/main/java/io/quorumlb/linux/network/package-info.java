/** The host's interfaces, their addresses and offloads, and its routes. */
@NullMarked
package io.quorumlb.linux.network;

import org.jspecify.annotations.NullMarked;
