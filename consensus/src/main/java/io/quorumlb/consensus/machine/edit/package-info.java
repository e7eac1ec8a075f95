/** Applies and validates configuration edits, member timers and discovered members. Pure. */
@NullMarked
package io.quorumlb.consensus.machine.edit;

import org.jspecify.annotations.NullMarked;
