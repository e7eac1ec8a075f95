/** Fails gateway addresses over, and advertises them. */
@NullMarked
package io.quorumlb.node.core.gateway;

import org.jspecify.annotations.NullMarked;
