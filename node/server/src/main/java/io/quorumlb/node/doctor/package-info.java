/**
 * The checks behind {@code lbctl doctor}: reads a node's state and host, and derives findings from the plain values.
 */
@NullMarked
package io.quorumlb.node.doctor;

import org.jspecify.annotations.NullMarked;
