/** The list, show and update logic that all configuration objects share. */
@NullMarked
package io.quorumlb.lbctl.object;

import org.jspecify.annotations.NullMarked;
