/** The ownership of VIPs inside segments: the leader's plan, this node's verification, and conflict detection. Pure. */
@NullMarked
package io.quorumlb.node.core.vip;

import org.jspecify.annotations.NullMarked;
