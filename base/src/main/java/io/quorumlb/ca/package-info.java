/** The certificate authority of {@code lbctl ca} and {@code lbnode init}. Needs Bouncy Castle on the class path. */
@NullMarked
package io.quorumlb.ca;

import org.jspecify.annotations.NullMarked;
