/** Derives the rules of the source NAT controller, and reports on its copies. */
@NullMarked
package io.quorumlb.node.core.sourcenat;

import org.jspecify.annotations.NullMarked;
