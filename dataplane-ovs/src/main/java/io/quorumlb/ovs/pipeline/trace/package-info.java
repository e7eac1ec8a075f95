/** The path of one packet: predicted from the intent, or read from the switch's trace. */
@NullMarked
package io.quorumlb.ovs.pipeline.trace;

import org.jspecify.annotations.NullMarked;
