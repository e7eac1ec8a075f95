/** Tests that run again on the kernel datapath, in a virtual machine. */
@NullMarked
package io.quorumlb.ovs.kernel;

import org.jspecify.annotations.NullMarked;
