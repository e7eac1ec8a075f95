/** The commands for pools, slot tables and health monitors. */
@NullMarked
package io.quorumlb.lbctl.pool;

import org.jspecify.annotations.NullMarked;
