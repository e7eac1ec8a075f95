/** File operations that survive a power loss. */
@NullMarked
package io.quorumlb.disk;

import org.jspecify.annotations.NullMarked;
