/** Reads and changes the kernel's conntrack entries, and receives their events (ctnetlink). */
@NullMarked
package io.quorumlb.linux.conntrack;

import org.jspecify.annotations.NullMarked;
