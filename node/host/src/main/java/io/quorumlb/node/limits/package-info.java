/** The kernel limits that a growing cluster can reach. The node raises them where it may, and reports their usage. */
@NullMarked
package io.quorumlb.node.limits;

import org.jspecify.annotations.NullMarked;
