/** The kernel's neighbour table. */
@NullMarked
package io.quorumlb.linux.neighbour;

import org.jspecify.annotations.NullMarked;
