/** Tables 105 to 110: client affinity. */
@NullMarked
package io.quorumlb.ovs.pipeline.affinity;

import org.jspecify.annotations.NullMarked;
