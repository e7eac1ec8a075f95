/** Connection and request limits of the node's ports, and the threads that serve them. */
@NullMarked
package io.quorumlb.node.connection;

import org.jspecify.annotations.NullMarked;
