/** A built-in CA and the commands that issue certificates. */
@NullMarked
package io.quorumlb.lbctl.ca;

import org.jspecify.annotations.NullMarked;
