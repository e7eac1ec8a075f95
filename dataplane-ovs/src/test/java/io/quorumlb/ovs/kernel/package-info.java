/** Tests that run once more on the kernel's datapath, in an emulated machine. */
@NullMarked
package io.quorumlb.ovs.kernel;

import org.jspecify.annotations.NullMarked;
