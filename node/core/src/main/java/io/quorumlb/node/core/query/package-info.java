/** Read-only queries for the API: dry runs, safety checks and verification progress. The step does not use them. */
@NullMarked
package io.quorumlb.node.core.query;

import org.jspecify.annotations.NullMarked;
