/** The commands that inspect the cluster and its nodes. */
@NullMarked
package io.quorumlb.lbctl.cluster;

import org.jspecify.annotations.NullMarked;
