/** The commands for a whole site as a file. */
@NullMarked
package io.quorumlb.lbctl.manifest;

import org.jspecify.annotations.NullMarked;
