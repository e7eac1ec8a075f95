/** Tests of the architecture rules. */
@NullMarked
package io.quorumlb.verify.arch;

import org.jspecify.annotations.NullMarked;
