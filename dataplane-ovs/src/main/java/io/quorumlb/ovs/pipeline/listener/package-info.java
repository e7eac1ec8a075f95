/** Table 8: selects a packet's listener and starts the features that the listener uses. */
@NullMarked
package io.quorumlb.ovs.pipeline.listener;

import org.jspecify.annotations.NullMarked;
