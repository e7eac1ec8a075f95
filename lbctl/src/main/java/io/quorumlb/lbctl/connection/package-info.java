/** Commands that list and reset source NAT connections. */
@NullMarked
package io.quorumlb.lbctl.connection;

import org.jspecify.annotations.NullMarked;
