/** What is committed, handed out in parts to who keeps it. */
@NullMarked
package io.quorumlb.node.backup;

import org.jspecify.annotations.NullMarked;
