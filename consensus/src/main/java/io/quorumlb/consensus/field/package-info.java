/** The updatable fields of pools and members, and patches that set them. Pure. */
@NullMarked
package io.quorumlb.consensus.field;

import org.jspecify.annotations.NullMarked;
