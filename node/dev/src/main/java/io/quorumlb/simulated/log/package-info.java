/** A replicated log that runs in one thread on virtual time: Raft over messages, with disks, links and processes that can fail. */
@NullMarked
package io.quorumlb.simulated.log;

import org.jspecify.annotations.NullMarked;
