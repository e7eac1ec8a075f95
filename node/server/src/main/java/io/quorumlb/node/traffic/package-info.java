/** This node's share of the traffic: the current rates and connections, and their history. */
@NullMarked
package io.quorumlb.node.traffic;

import org.jspecify.annotations.NullMarked;
