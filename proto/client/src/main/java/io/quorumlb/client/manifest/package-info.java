/** Reads and writes manifests, and generates their JSON Schema. */
@NullMarked
package io.quorumlb.client.manifest;

import org.jspecify.annotations.NullMarked;
