/** The OpenFlow pipeline: tables, registers, cookies, and the desired flows for a generation. Pure. */
@NullMarked
package io.quorumlb.ovs.pipeline;

import org.jspecify.annotations.NullMarked;
