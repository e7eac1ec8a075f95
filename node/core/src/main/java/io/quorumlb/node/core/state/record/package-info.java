/** What nodes tell each other of themselves: records of entries with versions, and the reports in them. */
@NullMarked
package io.quorumlb.node.core.state.record;

import org.jspecify.annotations.NullMarked;
