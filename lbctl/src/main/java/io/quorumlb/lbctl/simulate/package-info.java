/** The command that simulates slot tables and failures offline. */
@NullMarked
package io.quorumlb.lbctl.simulate;

import org.jspecify.annotations.NullMarked;
