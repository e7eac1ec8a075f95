/** The Java client of a quorumlb cluster. Start with {@link io.quorumlb.client.QuorumlbClient}. */
@NullMarked
package io.quorumlb.client;

import org.jspecify.annotations.NullMarked;
