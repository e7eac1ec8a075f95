/** Tables 1 to 3: yield an owned VIP to another node's newer claim. */
@NullMarked
package io.quorumlb.ovs.pipeline.claim;

import org.jspecify.annotations.NullMarked;
