/** User-supplied files: YAML manifests, their schema, and PEM files. */
@NullMarked
package io.quorumlb.lbctl.file;

import org.jspecify.annotations.NullMarked;
