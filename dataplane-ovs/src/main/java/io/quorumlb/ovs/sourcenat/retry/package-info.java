/** Moves a refused or unanswered handshake to another member. */
@NullMarked
package io.quorumlb.ovs.sourcenat.retry;

import org.jspecify.annotations.NullMarked;
