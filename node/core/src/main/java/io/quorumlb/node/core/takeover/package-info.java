/** Serves without a commit: answers provisionally for the addresses of dead nodes, and runs a node that starts alone. Pure. */
@NullMarked
package io.quorumlb.node.core.takeover;

import org.jspecify.annotations.NullMarked;
