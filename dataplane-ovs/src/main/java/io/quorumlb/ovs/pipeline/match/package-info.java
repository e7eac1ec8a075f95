/** Matches and action sequences that belong to no table: headers, TCP flags, register flags and conntrack state. */
@NullMarked
package io.quorumlb.ovs.pipeline.match;

import org.jspecify.annotations.NullMarked;
