/**
 * Contract tests for the Raft log and the switch. Each contract is an abstract test class that runs against both the
 * simulated and the real implementation.
 */
@NullMarked
package io.quorumlb.contracts;

import org.jspecify.annotations.NullMarked;
