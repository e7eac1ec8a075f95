/** What a node knows of the networks that it is attached to. */
@NullMarked
package io.quorumlb.node.core.state.network;

import org.jspecify.annotations.NullMarked;
