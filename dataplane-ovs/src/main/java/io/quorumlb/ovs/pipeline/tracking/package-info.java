/** Tables 78 to 91 and 100: the replicated connection table, which keeps connections on their members. */
@NullMarked
package io.quorumlb.ovs.pipeline.tracking;

import org.jspecify.annotations.NullMarked;
