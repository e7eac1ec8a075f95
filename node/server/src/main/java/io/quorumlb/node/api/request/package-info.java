/** Validates requests, fills in their defaults and converts them to commands and queries. */
@NullMarked
package io.quorumlb.node.api.request;

import org.jspecify.annotations.NullMarked;
