/** System calls through the foreign function interface: the kernel's neighbour table, and frames to and from an interface. */
@NullMarked
package io.quorumlb.linux;

import org.jspecify.annotations.NullMarked;
