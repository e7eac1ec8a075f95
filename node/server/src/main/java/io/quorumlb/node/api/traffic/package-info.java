/** Sums the nodes' traffic for the RPCs that report it. */
@NullMarked
package io.quorumlb.node.api.traffic;

import org.jspecify.annotations.NullMarked;
