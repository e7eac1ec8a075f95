/** The commands for manifests and backups. */
@NullMarked
package io.quorumlb.lbctl.manifest;

import org.jspecify.annotations.NullMarked;
