/** The OpenFlow pipeline: assembles the flows of all features for an intent, and reads state back from installed flows. */
@NullMarked
package io.quorumlb.ovs.pipeline;

import org.jspecify.annotations.NullMarked;
