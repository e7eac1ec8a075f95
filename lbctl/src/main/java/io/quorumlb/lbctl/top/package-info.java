/** The live table of the busiest services and members. */
@NullMarked
package io.quorumlb.lbctl.top;

import org.jspecify.annotations.NullMarked;
