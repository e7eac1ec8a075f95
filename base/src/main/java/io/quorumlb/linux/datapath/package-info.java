/** The kernel's part of the Open vSwitch datapaths: upcall handlers, conntrack and receive buffers. */
@NullMarked
package io.quorumlb.linux.datapath;

import org.jspecify.annotations.NullMarked;
