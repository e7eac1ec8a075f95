/** Lists source NAT connections for an operator. */
@NullMarked
package io.quorumlb.ovs.sourcenat.query;

import org.jspecify.annotations.NullMarked;
