/** The configuration objects: segments, pools, members, listeners and load balancers. Pure. */
@NullMarked
package io.quorumlb.consensus.model;

import org.jspecify.annotations.NullMarked;
