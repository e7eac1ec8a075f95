/** Polls the kernel's network state and resolves neighbours. */
@NullMarked
package io.quorumlb.node.core.network;

import org.jspecify.annotations.NullMarked;
