/** The commands for history, undo, audit and events. */
@NullMarked
package io.quorumlb.lbctl.history;

import org.jspecify.annotations.NullMarked;
