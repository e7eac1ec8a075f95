/** Test support that all modules share. */
@NullMarked
package io.quorumlb.testing;

import org.jspecify.annotations.NullMarked;
