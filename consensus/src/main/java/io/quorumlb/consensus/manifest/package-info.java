/** Manifests (desired configurations), their diff against the current configuration, and undo planning. Pure. */
@NullMarked
package io.quorumlb.consensus.manifest;

import org.jspecify.annotations.NullMarked;
