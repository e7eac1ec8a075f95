/** Tests of the scripts that build the project and run its suites. */
@NullMarked
package io.quorumlb.verify.tools;

import org.jspecify.annotations.NullMarked;
