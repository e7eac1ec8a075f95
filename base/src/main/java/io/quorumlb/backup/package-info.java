/** The file that a cluster's committed state is kept in, wherever the cluster is. */
@NullMarked
package io.quorumlb.backup;

import org.jspecify.annotations.NullMarked;
