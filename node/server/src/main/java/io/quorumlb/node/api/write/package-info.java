/** The write path: plans a request, proposes it to the leader and deduplicates retries. */
@NullMarked
package io.quorumlb.node.api.write;

import org.jspecify.annotations.NullMarked;
