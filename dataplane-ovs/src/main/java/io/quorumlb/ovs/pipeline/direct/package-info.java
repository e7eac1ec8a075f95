/** Direct server return, and table 70 for its health checks. */
@NullMarked
package io.quorumlb.ovs.pipeline.direct;

import org.jspecify.annotations.NullMarked;
