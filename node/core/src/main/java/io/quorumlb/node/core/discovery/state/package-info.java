/** The leader's DNS queries and their results. */
@NullMarked
package io.quorumlb.node.core.discovery.state;

import org.jspecify.annotations.NullMarked;
