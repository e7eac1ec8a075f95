/** The data that nodes gossip: versioned records and the reports in them. */
@NullMarked
package io.quorumlb.node.core.state.record;

import org.jspecify.annotations.NullMarked;
