/** The Java client of a quorumlb cluster. Start with {@link io.quorumlb.lbctl.client.QuorumlbClient}. */
@NullMarked
package io.quorumlb.lbctl.client;

import org.jspecify.annotations.NullMarked;
