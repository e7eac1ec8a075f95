/** Saved cluster connections and their file. */
@NullMarked
package io.quorumlb.lbctl.context;

import org.jspecify.annotations.NullMarked;
