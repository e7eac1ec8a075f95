/** Helper programs of {@code bench-dataplane}: the flow installer, a frame sender and a latency probe. */
@NullMarked
package io.quorumlb.verify.bench;

import org.jspecify.annotations.NullMarked;
