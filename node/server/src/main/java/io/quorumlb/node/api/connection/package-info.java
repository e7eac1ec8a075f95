/** Handlers that list and reset the source NAT connections of the cluster. */
@NullMarked
package io.quorumlb.node.api.connection;

import org.jspecify.annotations.NullMarked;
