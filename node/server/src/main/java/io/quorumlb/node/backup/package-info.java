/** Serves the committed state to backup clients, page by page. */
@NullMarked
package io.quorumlb.node.backup;

import org.jspecify.annotations.NullMarked;
