/** Resolves neighbours, assigns gateway addresses, and probes the datapath of silent nodes. */
@NullMarked
package io.quorumlb.node.core.network;

import org.jspecify.annotations.NullMarked;
