/** Fails gateway addresses over, advertises them, and probes the datapath of silent nodes. */
@NullMarked
package io.quorumlb.node.core.gateway;

import org.jspecify.annotations.NullMarked;
