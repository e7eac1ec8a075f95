/** Publishes the node's latest state and recent changes from the loop to the API. */
@NullMarked
package io.quorumlb.node.state;

import org.jspecify.annotations.NullMarked;
