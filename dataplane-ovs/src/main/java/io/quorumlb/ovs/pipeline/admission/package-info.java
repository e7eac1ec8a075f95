/** Table 9: connection rate limits, and the admission of clients that are in a segment. */
@NullMarked
package io.quorumlb.ovs.pipeline.admission;

import org.jspecify.annotations.NullMarked;
