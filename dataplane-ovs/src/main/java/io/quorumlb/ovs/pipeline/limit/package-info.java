/** Limits the packets that reach the controller, in total and per client; owns table 123. */
@NullMarked
package io.quorumlb.ovs.pipeline.limit;

import org.jspecify.annotations.NullMarked;
