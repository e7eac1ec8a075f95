/** The Java client library. */
@NullMarked
package io.quorumlb.client;

import org.jspecify.annotations.NullMarked;
