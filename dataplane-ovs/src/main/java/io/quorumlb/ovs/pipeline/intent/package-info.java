/** The input of the pipeline: the desired forwarding state of a node. */
@NullMarked
package io.quorumlb.ovs.pipeline.intent;

import org.jspecify.annotations.NullMarked;
