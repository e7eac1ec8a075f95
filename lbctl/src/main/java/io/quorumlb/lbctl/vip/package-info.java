/** The commands for VIP ownership. */
@NullMarked
package io.quorumlb.lbctl.vip;

import org.jspecify.annotations.NullMarked;
