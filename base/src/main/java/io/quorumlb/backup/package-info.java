/** The backup file format for a cluster's committed state. */
@NullMarked
package io.quorumlb.backup;

import org.jspecify.annotations.NullMarked;
