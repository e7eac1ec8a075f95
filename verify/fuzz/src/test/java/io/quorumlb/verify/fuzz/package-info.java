/** Runs the fuzz targets of all modules under Jazzer. */
@NullMarked
package io.quorumlb.verify.fuzz;

import org.jspecify.annotations.NullMarked;
