/** The topics of proposals, their retry policies, and the proposals in flight. */
@NullMarked
package io.quorumlb.node.core.proposal.state;

import org.jspecify.annotations.NullMarked;
