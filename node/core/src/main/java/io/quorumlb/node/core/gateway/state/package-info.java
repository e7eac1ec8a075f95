/** The state of gateway failover. */
@NullMarked
package io.quorumlb.node.core.gateway.state;

import org.jspecify.annotations.NullMarked;
