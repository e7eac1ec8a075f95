/** Reads, validates and writes node.yaml. */
@NullMarked
package io.quorumlb.node.config;

import org.jspecify.annotations.NullMarked;
