/** Applies generation commits and keeps the handovers up to date. Pure. */
@NullMarked
package io.quorumlb.consensus.machine.generation;

import org.jspecify.annotations.NullMarked;
