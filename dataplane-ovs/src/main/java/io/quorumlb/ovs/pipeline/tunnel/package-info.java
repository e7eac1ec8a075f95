/** Table 130: tunnels to members, their health checks, and overflow between clusters. */
@NullMarked
package io.quorumlb.ovs.pipeline.tunnel;

import org.jspecify.annotations.NullMarked;
