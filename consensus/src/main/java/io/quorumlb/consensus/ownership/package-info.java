/** The committed owners of VIPs, and the nodes' links to the segments. Pure. */
@NullMarked
package io.quorumlb.consensus.ownership;

import org.jspecify.annotations.NullMarked;
