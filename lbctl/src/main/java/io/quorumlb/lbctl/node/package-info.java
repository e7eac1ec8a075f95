/** The commands that add, remove and maintain nodes. */
@NullMarked
package io.quorumlb.lbctl.node;

import org.jspecify.annotations.NullMarked;
