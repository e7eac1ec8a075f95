/** Load shedding: limits the rate of API calls while the node is short of CPU time or its writes are slow. */
@NullMarked
package io.quorumlb.node.admission;

import org.jspecify.annotations.NullMarked;
