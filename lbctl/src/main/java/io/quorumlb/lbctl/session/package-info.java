/** One invocation of a command: its options, its cluster connection and its waits. */
@NullMarked
package io.quorumlb.lbctl.session;

import org.jspecify.annotations.NullMarked;
