/** {@code lbctl member run}: runs a command for each member while it is out of service. */
@NullMarked
package io.quorumlb.lbctl.deploy;

import org.jspecify.annotations.NullMarked;
