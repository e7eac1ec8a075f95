/** The commands that inject and clear faults in an {@code lbnode dev} cluster. */
@NullMarked
package io.quorumlb.lbctl.dev;

import org.jspecify.annotations.NullMarked;
