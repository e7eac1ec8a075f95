/** Reconciles the switch with the desired state, verifies it by read-back, and repairs external changes. */
@NullMarked
package io.quorumlb.node.core.install;

import org.jspecify.annotations.NullMarked;
