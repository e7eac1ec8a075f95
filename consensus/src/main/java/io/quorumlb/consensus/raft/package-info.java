/** The Raft log, implemented with Apache Ratis. */
@NullMarked
package io.quorumlb.consensus.raft;

import org.jspecify.annotations.NullMarked;
