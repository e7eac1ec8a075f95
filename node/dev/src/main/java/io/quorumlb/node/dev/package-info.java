/** A whole cluster in one process, for whoever writes a client: real nodes on the simulation's log and switches. */
@NullMarked
package io.quorumlb.node.dev;

import org.jspecify.annotations.NullMarked;
