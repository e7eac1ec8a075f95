/** A single-threaded Raft simulation in virtual time, with disks, links and processes that can fail. */
@NullMarked
package io.quorumlb.simulated.log;

import org.jspecify.annotations.NullMarked;
