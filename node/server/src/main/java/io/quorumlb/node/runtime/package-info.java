/** The running node: its startup, the wiring of its components and its background checks. */
@NullMarked
package io.quorumlb.node.runtime;

import org.jspecify.annotations.NullMarked;
