/** The lease without which a switch forwards nothing to the primary of a single-primary pool. */
@NullMarked
package io.quorumlb.ovs.pipeline.lease;

import org.jspecify.annotations.NullMarked;
