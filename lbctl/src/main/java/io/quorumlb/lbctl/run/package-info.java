/** The runtime of a command: time limit, exit code, errors and output streams. */
@NullMarked
package io.quorumlb.lbctl.run;

import org.jspecify.annotations.NullMarked;
