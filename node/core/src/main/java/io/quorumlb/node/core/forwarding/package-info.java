/** Computes the desired switch state, the paths of probes, and the routes to announce. */
@NullMarked
package io.quorumlb.node.core.forwarding;

import org.jspecify.annotations.NullMarked;
