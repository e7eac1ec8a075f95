/** Limits the connections of a listening port, independently of the network library. */
@NullMarked
package io.quorumlb.quota;

import org.jspecify.annotations.NullMarked;
