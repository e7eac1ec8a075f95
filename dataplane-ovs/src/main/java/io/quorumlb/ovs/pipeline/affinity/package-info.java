/** Tables 105 to 108: client affinity. */
@NullMarked
package io.quorumlb.ovs.pipeline.affinity;

import org.jspecify.annotations.NullMarked;
