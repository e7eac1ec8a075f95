/** The report that a node publishes about itself, and its parts. */
@NullMarked
package io.quorumlb.node.core.report.state;

import org.jspecify.annotations.NullMarked;
